/**
 * The buttons over the list of messages. They jump to the first unread message, to mentions of the user, and to the
 * newest message. While they are mounted, the web app also keeps the room's threads and members current, and
 * notes what is read.
 */
import type { JSX } from "solid-js";
import type { Room } from "../../machine/model/state";
import { FirstUnreadButton } from "./FirstUnreadButton";
import { JumpToNewest } from "./JumpToNewest";
import type { VirtualList } from "./list/types";
import { MentionsButton } from "./MentionsButton";
import { useMembers } from "../people/useMembers";
import { useThreads } from "../threads/useThreads";
import { useReading } from "./useReading";
import { useChat } from "../context";
import { onMessagesSeen } from "../../machine/attention/reading";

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
  return (
    <>
      <div class="pointer-events-none absolute inset-x-0 top-3 z-20 flex flex-wrap justify-center gap-2 px-2 *:pointer-events-auto very-low:top-0 very-low:justify-start very-low:px-1">
        <FirstUnreadButton room={props.room} view={props.view} list={props.list} />
        <MentionsButton room={props.room} view={props.view} list={props.list} />
      </div>
      <JumpToNewest room={props.room} focusNewest={props.focusNewest} />
    </>
  );
}
