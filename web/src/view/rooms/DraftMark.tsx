/** An indicator in the room list that shows that a room has an unsent draft. */
import type { JSX } from "solid-js";
import { uploadsOf } from "../../browser/files/uploads";
import { showsDraftMark } from "../../machine/model/drafts";
import type { Room } from "../../machine/model/state";
import { useChat } from "../context";
import { Pencil } from "../parts/icons";

export function DraftMark(props: { room: Room }): JSX.Element {
  const chat = useChat();
  const hasFiles = () => props.room.name !== chat.state.current && uploadsOf(chat).of(props.room).length > 0;
  return (
    <>
      {(showsDraftMark(chat.state, props.room) || hasFiles()) && (
        <span title="Unsent draft">
          <Pencil class="size-3.5 opacity-70" />
          <span class="sr-only"> unsent draft</span>
        </span>
      )}
    </>
  );
}
