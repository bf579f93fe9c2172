/** Keeps the timelines of the open thread's pages. The node does not push their events, so a changed page asks again. */
import type { Frame } from "../../protocol/frames";
import type { Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

/** An answer has all events of the pages among its messages. */
export function setPageEvents(thread: Room, { messages, timeline = [] }: Frame<"thread">): void {
  const others = thread.pageEvents.filter(({ page }) => !messages.some(({ id }) => id === page));
  thread.pageEvents = [...others, ...timeline].sort((a, b) => a.at - b.at);
}

export function refreshPageEvents(context: UpdateContext, changed: { id: string }[]): void {
  const { thread } = context.state;
  if (!thread?.threadId) return;
  const { name, threadId, timeline } = thread;
  const pages = changed.flatMap(({ id }) => timeline.byId(id) ?? []).sort((a, b) => a.ts - b.ts);
  const first = pages.shift();
  if (!first) return;
  const start = first.id === threadId ? {} : { after: first.ts - 1 };
  context.ask({ type: "thread", room: name, id: threadId, ...start }, (answer, context) => {
    const { thread } = context.state;
    if (answer?.type !== "thread" || thread?.threadId !== threadId) return;
    setPageEvents(thread, answer);
    const later = pages.filter((page) => !answer.messages.some(({ id }) => id === page.id));
    refreshPageEvents(context, later);
  });
}
