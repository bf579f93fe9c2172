/**
 * The buttons over the list of messages. They jump to the first unread message, to mentions of the user, and to the
 * newest message. While they are mounted, the web app also keeps the room's threads and members current, and
 * notes what is read.
 */
import { createEffect, createSignal, Show, type JSX } from "solid-js";
import type { Room } from "../../machine/model/state";
import type { UnreadButtons } from "./UnreadButtons";
import { JumpToNewest } from "./JumpToNewest";
import type { VirtualList } from "./list/types";

import { useMembers } from "../people/useMembers";
import { useThreads } from "../threads/useThreads";
import { useReading } from "./useReading";
import { useChat } from "../context";
import { onMessagesSeen } from "../../machine/attention/reading";

/** A first visit has nothing unread, so these load on demand. The user has not asked for them, and hears of no failure. */
const [unreadButtons, setUnreadButtons] = createSignal<typeof UnreadButtons>();

export function JumpButtons(props: {
  room: Room;
  view: () => HTMLElement;
  list: VirtualList;
  focusNewest: () => void;
}): JSX.Element {
  useThreads(
    () => props.room,
    () => props.list,
  );
  useMembers(() => props.room);
  const { state } = useChat();
  useReading({
    place: () => props.room,
    view: () => props.view(),
    changes: () => [props.list.shown(), props.list.firstVisibleId(), props.room.unread, state.isRoomCovered],
    isNeeded: () => props.room.unread > 0 || props.room.reading.mode === "jumped",
    onSeen: onMessagesSeen,
  });
  createEffect(() => {
    if (props.room.reading.firstUnread === null || unreadButtons()) return;
    import("./UnreadButtons").then(
      (part) => setUnreadButtons(() => part.UnreadButtons),
      () => undefined,
    );
  });
  return (
    <>
      <Show when={unreadButtons()} keyed>
        {(Buttons) => <Buttons room={props.room} view={props.view} list={props.list} />}
      </Show>
      <JumpToNewest room={props.room} focusNewest={props.focusNewest} />
    </>
  );
}
