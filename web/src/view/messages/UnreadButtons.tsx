/** The buttons that lead to the "New" line, and to the mentions below it. */
import type { JSX } from "solid-js";
import type { Room } from "../../machine/model/state";
import { FirstUnreadButton } from "./FirstUnreadButton";
import type { VirtualList } from "./list/types";
import { MentionsButton } from "./MentionsButton";

export function UnreadButtons(props: {
  room: Room;
  view: () => HTMLElement;
  list: VirtualList;
}): JSX.Element {
  return (
    <div class="pointer-events-none absolute inset-x-0 top-3 z-20 flex flex-wrap justify-center gap-2 px-2 *:pointer-events-auto very-low:top-0 very-low:justify-start very-low:px-1">
      <FirstUnreadButton room={props.room} view={props.view} list={props.list} />
      <MentionsButton room={props.room} view={props.view} list={props.list} />
    </div>
  );
}
