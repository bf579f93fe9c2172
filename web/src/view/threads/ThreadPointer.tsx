/** The line in a room that leads to a thread whose first message is out of sight, or that mentions the user. */
import type { JSX } from "solid-js";
import { isIgnored } from "../../machine/attention/ignoring";
import { findMessage } from "../../machine/model/mergeMessages";
import type { Room } from "../../machine/model/state";
import type { FoldedThread } from "../../machine/threads/folding";
import { openThread, showInThread } from "../../machine/threads/threads";
import { toPreview } from "../../text/oneLine";
import { sanitizeText } from "../../text/sanitize";
import { useChat } from "../context";
import { useLinkedMessage } from "../messages/LinkPreviews";
import { Bubble } from "../parts/icons";
import { countText } from "../rooms/UnreadBadge";
import { repliesText } from "./ThreadSummaryLine";

export function ThreadPointer(props: {
  room: Room;
  thread: FoldedThread;
  isBelowFirst: boolean;
}): JSX.Element {
  const { state, run } = useChat();
  const loaded = () => findMessage(props.room, props.thread.id);
  const fetched = useLinkedMessage(() => (loaded() ? null : props.thread.id));
  const excerpt = () => {
    // Seeing this line can mark the mention as read, so the line shows it.
    const mention = findMessage(props.room, props.thread.mention ?? "");
    if (mention)
      return toPreview(
        sanitizeText(`${state.directory.markedName(mention.from, mention.uid)}: ${mention.text}`),
      );
    if (props.isBelowFirst) return "in the thread above";
    const first =
      loaded() ??
      fetched() ??
      (state.offline.isShown ? state.offline.copy.find(props.room.name, props.thread.id) : undefined);
    return first?.text && !isIgnored(state, first.from, first.uid)
      ? toPreview(sanitizeText(first.text))
      : "An earlier thread";
  };
  const label = () => {
    const { id, mention, unread, replies } = props.thread;
    if (mention) return "Mentioned in a thread";
    if (unread > 0) return unread === 1 ? "1 new reply" : `${countText(unread)} new replies`;
    return repliesText(props.room.threads.summaries[id]?.replies ?? replies);
  };
  return (
    <button
      data-pointer-id={props.thread.lastFolded}
      class={`flex w-full items-center gap-2 py-1.5 pr-4 pl-9 text-left text-sm outline-offset-[-2px] sm:pl-10 pointer-coarse:min-h-11 ${props.thread.mention ? "to-me" : "hover:bg-hover/60"}`}
      title="Open the thread"
      onClick={() =>
        props.thread.mention ? run(showInThread, props.thread.mention) : run(openThread, props.thread.id)
      }
    >
      <Bubble class="size-4 flex-none text-muted" />
      <span class="flex-none font-semibold text-accent">{label()}</span>
      <span class="remote truncate text-muted">{excerpt()}</span>
    </button>
  );
}
