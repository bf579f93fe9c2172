/** Shows who is typing in the current room. */
import { Show, type JSX } from "solid-js";
import type { Room } from "../../machine/model/state";
import { joinNames } from "../parts/noticeText";
import { useChat } from "../context";

export function TypingIndicator(props: { room: Room }): JSX.Element {
  const { state } = useChat();
  const text = () => {
    const names = props.room.typing.map((typist) => state.directory.markedName(typist.name, typist.uid));
    if (names.length > 3) return "Several people are typing";
    return `${joinNames(names)} ${names.length > 1 ? "are" : "is"} typing`;
  };
  return (
    <div data-testid="typing" class="flex min-w-0 flex-1 items-center gap-2">
      <Show when={props.room.typing.length > 0}>
        <span class="flex flex-none gap-0.5" aria-hidden="true">
          <span class="typing-dot" />
          <span class="typing-dot" />
          <span class="typing-dot" />
        </span>
        <span class="remote truncate">{text()}</span>
      </Show>
    </div>
  );
}
