/** A line that says which guests have come or gone, and who was added or removed as a member. */
import type { JSX } from "solid-js";
import { isIgnored } from "../../machine/attention/ignoring";
import type { PresenceNotice } from "../../machine/model/state";
import { useChat } from "../context";
import { describeChanges } from "../parts/noticeText";

export function NoticeRow(props: { notice: PresenceNotice }): JSX.Element {
  const { state } = useChat();
  const changes = () =>
    props.notice.changes
      .filter(({ user }) => !isIgnored(state, user.name, user.uid))
      .map(({ user, ...change }) => ({
        ...change,
        user: { ...user, name: state.directory.markedName(user.name, user.uid) },
      }));
  return (
    <p class="remote px-4 py-1 text-center text-xs text-muted empty:hidden">{describeChanges(changes())}</p>
  );
}
