/** Keeps the web app informed about the threads of the messages in and around the view. */
import { createEffect } from "solid-js";
import type { Room } from "../../machine/model/state";
import { isSentMessage } from "../../machine/model/timeline";
import { requestThreads } from "../../machine/threads/threads";
import { useChat } from "../context";
import type { VirtualList } from "../messages/list/types";
import { isFolded } from "../../machine/attention/foldedReplies";

/**
 * The web app asks about this many messages beyond the rendered ones, so that scrolling finds their summaries ready.
 */
const MESSAGES_AHEAD = 80;

export function useThreads(room: () => Room, list: () => VirtualList): void {
  const { state, run } = useChat();
  createEffect(() => {
    const { name, timeline, threads, phase, history } = room();
    if (
      phase !== "open" ||
      history.catchUpPages !== null ||
      state.connection.phase !== "up" ||
      !state.counts.hasAnswer
    )
      return;
    const rows = [...list().shown().entries.values()]
      .map(({ item }) => timeline.indexOf(item.id))
      .filter((at) => at >= 0);
    let first = rows[0] ?? 0;
    let last = rows.at(-1) ?? 0;
    // Folded replies have no row, and any of them may have been sent to the room too.
    const isHidden = (at: number) => {
      const item = at < 0 ? undefined : timeline.at(at);
      return item?.kind === "message" && isFolded(state, room(), item);
    };
    while (isHidden(first - 1)) first--;
    while (isHidden(last + 1)) last++;
    const unknownAround = (margin: number) =>
      timeline
        .slice(Math.max(0, first - margin), last + margin)
        .filter(isSentMessage)
        .map(({ id }) => id)
        .filter((id) => !threads.known.has(id));
    // Asks for more than it needs now, so that scrolling does not cause a request for each row.
    if (threads.changed.length > 0 || unknownAround(MESSAGES_AHEAD / 2).length > 0)
      run(requestThreads, name, unknownAround(MESSAGES_AHEAD));
  });
}
