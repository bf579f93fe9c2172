/** The threads that the user follows, in all rooms, the last active first. */
import { type JSX } from "solid-js";
import { waitingText } from "../../machine/messages/waiting";
import { placeName } from "../../machine/model/state";
import { openThreadIn } from "../../machine/threads/following";
import type { ReplyExcerpt, ThreadState } from "../../protocol/generated";
import { toOneLine } from "../../text/oneLine";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { useRequests } from "../parts/accountParts";
import { formatMoment } from "../parts/displayTime";
import type { CardPage } from "../parts/liveList";
import { MessageCards } from "../parts/MessageCards";
import { SidePanel } from "../parts/SidePanel";
import { countText } from "../rooms/UnreadBadge";
import { repliesText } from "./ThreadSummaryLine";

/** A thread whose newest reply has its room and time, as every listed message does. */
type ListedThread = Omit<ThreadState, "newest_reply"> & {
  newest_reply: (ReplyExcerpt & { room: string; ts: number }) | undefined;
};

function toListed(thread: ThreadState): ListedThread {
  const { newest_reply: reply, room, last } = thread;
  return { ...thread, newest_reply: reply && { ...reply, room, ts: last } };
}

export function ThreadsPanel(): JSX.Element {
  const { state, run } = useChat();
  const { request, problem } = useRequests();
  const load = async (before: number | undefined): Promise<CardPage<ListedThread> | null> => {
    const page = await request("followed_threads", {
      type: "followed_threads",
      ...(before === undefined ? {} : { before }),
    });
    return page && { messages: page.threads.map(toListed), next: page.next };
  };
  const excerpt = ({ id, text }: { id: string; text: string }) => {
    const edited = waitingText(state, id);
    return sanitizeLine(edited === undefined ? text : toOneLine(edited));
  };
  return (
    <SidePanel title="Threads">
      <MessageCards
        load={load}
        messagesOf={(thread) => (thread.newest_reply ? [thread, thread.newest_reply] : [thread])}
        membership={() => [
          state.attention.threadChanges,
          state.attention.unreadThreads.all.map(({ unread }) => unread),
        ]}
        problem={problem()}
        empty="You follow the threads that you start, write in or are mentioned in. They appear here."
      >
        {(thread) => (
          <button
            class={`block w-full rounded-lg px-3 py-2 text-left ${thread.unread > 0 ? "to-me" : "hover:bg-hover"}`}
            onClick={() => run(openThreadIn, thread.room, thread.id)}
          >
            <span class="remote block truncate text-xs text-muted">
              <span class="font-semibold text-ink">
                {sanitizeLine(state.directory.markedName(thread.from, thread.id.split(".")[0]))}
              </span>{" "}
              in {sanitizeLine(placeName(state, thread.room))}
            </span>
            <span
              class={`remote line-clamp-2 text-sm ${thread.text === "" ? "text-muted italic" : ""}`}
              dir="auto"
            >
              {excerpt(thread) || "The first message was deleted."}
            </span>
            {thread.newest_reply && (
              <span class="remote my-1 line-clamp-2 border-l-2 border-line pl-2 text-sm text-muted">
                <span class="sr-only">Newest reply: </span>
                <span class="font-semibold">
                  {sanitizeLine(
                    state.directory.markedName(
                      thread.newest_reply.from,
                      thread.newest_reply.id.split(".")[0],
                    ),
                  )}
                </span>{" "}
                <bdi>{excerpt(thread.newest_reply)}</bdi>
              </span>
            )}
            <span class="mt-0.5 flex items-center gap-2 text-xs">
              <span class="font-semibold text-accent">{repliesText(thread.replies)}</span>
              {thread.unread > 0 && <span class="count">{countText(thread.unread)} new</span>}
              <span class="ml-auto text-xs text-muted">{formatMoment(thread.last)}</span>
            </span>
          </button>
        )}
      </MessageCards>
    </SidePanel>
  );
}
