/** The pinned messages of the current room. */
import { For, type JSX } from "solid-js";
import { newNonce } from "../../browser/nonce";
import { isIgnored } from "../../machine/attention/ignoring";
import { waitingText, withWaiting } from "../../machine/messages/waiting";
import { waitingPins } from "../../machine/messages/waitingAdditions";
import { hasNode, placeName, type Room } from "../../machine/model/state";
import { fromWire } from "../../machine/model/wireMessages";
import { pinnedBy, setPinned } from "../../machine/threads/pins";
import { openThread } from "../../machine/threads/threads";
import type { WireMessage } from "../../protocol/frames";
import { attachmentsOf } from "../../text/fileLinks";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { CopiedFile } from "../files/CopiedFile";
import { useRequests } from "../parts/accountParts";
import { MessageCard } from "../parts/MessageCard";
import type { CardPage } from "../parts/liveList";
import { MessageCards } from "../parts/MessageCards";
import { joinNames } from "../parts/noticeText";
import { SidePanel } from "../parts/SidePanel";
import { repliesText } from "./ThreadSummaryLine";

export function PinsPanel(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  const { request, problem } = useRequests();
  const load = async (before: number | undefined): Promise<CardPage | null> => {
    const copied = () => {
      const messages = before === undefined ? state.offline.copy.pins(props.room.name) : undefined;
      return messages && { messages, more: false };
    };
    const frame = {
      type: "pins",
      room: props.room.name,
      ...(before === undefined ? {} : { before }),
    } as const;
    const page = (!hasNode(state) && copied()) || (await request("pins", frame)) || copied();
    if (!page) return null;
    const messages = page.messages.filter(({ from, uid }) => !isIgnored(state, from, uid));
    return { messages, next: page.more ? page.messages.at(-1)?.ts : undefined };
  };
  /** Returns who has pinned the message, or is about to. */
  const pinners = (message: WireMessage) => {
    const stored = fromWire(message);
    return [...new Set([stored, withWaiting(state, stored)].flatMap(pinnedBy))];
  };
  return (
    <SidePanel title="Pinned messages" detail={sanitizeLine(placeName(state, props.room.name))}>
      <MessageCards
        load={load}
        messagesOf={(message) => [message]}
        waiting={() => waitingPins(state, props.room.name)}
        // Without a node, the offline copy lets messages expire by itself.
        membership={() => [props.room.pinChanges, hasNode(state) ? 0 : props.room.expiredBefore]}
        problem={state.offline.isShown && state.offline.copy.rooms.has(props.room.name) ? null : problem()}
        empty="Nothing is pinned here. Choose “Pin” in the menu of a message to keep it at hand for everybody."
      >
        {(message) => (
          <>
            <Pin room={props.room.name} message={message} />
            <p class="remote flex items-center gap-1 border-b border-line px-2 pb-2 text-xs text-muted">
              Pinned by {joinNames(pinners(message).map((name) => state.directory.markedName(name)))} ·
              <button
                class="min-h-6 rounded px-1 underline hover:text-ink pointer-coarse:min-h-11"
                onClick={(event) => {
                  // The button disappears with the pin.
                  event.currentTarget.closest("aside")?.focus();
                  run(setPinned, fromWire(message), false, newNonce());
                }}
              >
                Unpin
              </button>
            </p>
          </>
        )}
      </MessageCards>
    </SidePanel>
  );
}

/** A pinned message with what the offline copy knows of its files and replies, which may correct it. */
function Pin(props: { room: string; message: WireMessage }): JSX.Element {
  const { state, run } = useChat();
  const text = () => waitingText(state, props.message.id) ?? props.message.text ?? "";
  const files = () => (state.offline.isShown ? attachmentsOf(props.message.id, text()) : []);
  const thread = () => state.offline.copy.thread(props.room, props.message.id);
  return (
    <>
      <MessageCard isWhole message={props.message} hidesFiles={state.offline.isShown} />
      <div class="space-y-1.5 px-2 pb-1 empty:hidden">
        <For each={files()}>{(file) => <CopiedFile file={file} />}</For>
        {thread().replies > 0 && (
          <button
            class="min-h-6 text-xs font-semibold text-accent hover:underline pointer-coarse:min-h-11"
            onClick={() => run(openThread, thread().id)}
          >
            {repliesText(thread().replies)}
          </button>
        )}
      </div>
    </>
  );
}
