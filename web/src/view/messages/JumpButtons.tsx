/**
 * The buttons over the list of messages. They jump to the first unread message, to mentions of the user, and to the
 * newest message.
 */
import type { JSX } from "solid-js";
import type { Room } from "../../machine/model/state";
import { FirstUnreadButton } from "./FirstUnreadButton";
import { JumpToNewest } from "./JumpToNewest";
import type { VirtualList } from "./list/types";
import { MentionsButton } from "./MentionsButton";

export function JumpButtons(props: {
  room: Room;
  view: () => HTMLElement;
  list: VirtualList;
  focusNewest: () => void;
}): JSX.Element {
  return (
    <>
      <div class="pointer-events-none absolute inset-x-0 top-3 z-20 flex flex-wrap justify-center gap-2 px-2 *:pointer-events-auto">
        <FirstUnreadButton room={props.room} view={props.view} list={props.list} />
        <MentionsButton room={props.room} view={props.view} shown={props.list.shown} />
      </div>
      <JumpToNewest room={props.room} focusNewest={props.focusNewest} />
    </>
  );
}
