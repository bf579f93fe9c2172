/** A line that says who has joined or left the room, and who was added or removed as a member. */
import type { JSX } from "solid-js";
import { isIgnored } from "../../machine/attention/mentions";
import { isPrivate, type PresenceNotice, type Room } from "../../machine/model/state";
import { useChat } from "../context";
import { describeChanges } from "../parts/noticeText";

export function NoticeRow(props: { room: Room; notice: PresenceNotice }): JSX.Element {
  const { state } = useChat();
  const changes = () => props.notice.changes.filter(({ user }) => !isIgnored(state, user.name));
  return (
    <p class="remote px-4 py-1 text-center text-[13px] text-muted empty:hidden">
      {describeChanges(changes(), isPrivate(props.room.name))}
    </p>
  );
}
