/** A room's sign and its name, as the list of rooms and the heading show them. */
import type { JSX } from "solid-js";
import { isDirect, isGroup, presenceText, type Room, type State, titleOf } from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { People, RoomSign } from "../parts/icons";
import { PresenceDot } from "../parts/PresenceDot";

/** For a direct conversation, the sign is the other person's presence, if the web app knows it. */
export function ConversationSign(props: { room: Room }): JSX.Element {
  const { state } = useChat();
  const partner = () =>
    isDirect(props.room.name)
      ? (state.directory.byUid(props.room.people[0]?.uid ?? "") ??
        (props.room.people[0] ? undefined : state.directory.byName(titleOf(props.room))))
      : undefined;
  return (
    <>
      {isGroup(props.room) ? (
        <People class="size-4" />
      ) : partner() && !state.offline.isShown ? (
        <PresenceDot presence={presenceText(state, partner())} />
      ) : (
        <RoomSign room={props.room.name} />
      )}
    </>
  );
}

/** The lock stands for the `&` of a private room, so only screen readers get that. */
export function RoomName(props: { title: string }): JSX.Element {
  return (
    <>
      {props.title.startsWith("&") && <span class="text-[0px]">&amp;</span>}
      <bdi>{sanitizeLine(props.title.replace(/^&/, ""))}</bdi>
    </>
  );
}

/** A direct conversation has the partner's full name. The user name comes first if it is needed, because the end may be cut. */
export function shownTitle({ directory }: State, room: Room): string {
  if (!isDirect(room.name) || room.formerName !== null) return titleOf(room);
  const { title, handle } = directory.shownName(
    titleOf(room),
    room.people[0]?.uid ?? directory.byName(titleOf(room))?.uid,
  );
  return handle ? `${titleOf(room)} (${title})` : title;
}
