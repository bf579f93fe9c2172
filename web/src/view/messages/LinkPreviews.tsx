/** Shows the messages to which a text links, if the user may read them. */
import { createEffect, createMemo, For, type JSX, on, Show } from "solid-js";
import { isIgnored } from "../../machine/attention/ignoring";
import { LINKED_FRESH_MS, requestLinked } from "../../machine/messages/linkedMessages";
import type { WireMessage } from "../../protocol/frames";
import { linkedMessagesIn } from "../../text/messageLink";
import { useChat } from "../context";
import { lazyView } from "../lazyView";

const MessageCard = lazyView(() => import("../parts/MessageCard").then((part) => part.MessageCard), {
  isOptional: true,
});

const PREVIEWS_MAX = 3;

export function LinkPreviews(props: { text: string }): JSX.Element {
  return (
    <For each={linkedMessagesIn(props.text).slice(0, PREVIEWS_MAX)}>
      {(id) => {
        const linked = useLinkedMessage(() => id);
        return (
          <Show when={linked()}>
            {(message) => (
              <div
                role="group"
                aria-label="Linked message"
                class="my-1 max-w-xl rounded-lg border border-line empty:hidden"
              >
                <MessageCard message={message()} showsRoom />
              </div>
            )}
          </Show>
        );
      }}
    </For>
  );
}

export function useLinkedMessage(id: () => string | null): () => WireMessage | undefined {
  const { state, run } = useChat();
  const wanted = createMemo(id);
  const period = createMemo(() => state.visible && Math.floor(state.updatedAt / LINKED_FRESH_MS));
  createEffect(
    on(
      [wanted, period, () => state.sessionCount, () => state.lossCount],
      ([one]) => one !== null && run(requestLinked, one),
    ),
  );
  const copied = (one: string) => {
    const { copy, isShown } = state.offline;
    return isShown ? [...copy.rooms.keys()].map((room) => copy.find(room, one)).find(Boolean) : undefined;
  };
  const linked = () => {
    const message = state.linked[wanted() ?? ""]?.message ?? copied(wanted() ?? "");
    return message && !isIgnored(state, message.from, message.uid) ? message : undefined;
  };
  return linked;
}
