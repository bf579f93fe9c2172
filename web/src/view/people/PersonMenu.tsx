/** The menu for a person. For administrators, it also leads to that person in the Administration view. */
import { createMemo, type JSX } from "solid-js";
import { isIgnored } from "../../machine/attention/ignoring";
import { isAdministrator, isManager } from "../../machine/people/personActions";
import { currentRoom, type CurrentUser } from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { dialogItem, ignoreItem, type MenuItem, MoreMenu } from "../parts/MoreMenu";

export function PersonMenu(props: { person: CurrentUser; class: string }): JSX.Element {
  const entries = usePersonItems(() => props.person);
  return (
    <MoreMenu label={`More for ${sanitizeLine(props.person.name)}`} entries={entries()} class={props.class} />
  );
}

export function usePersonItems(person: () => CurrentUser): () => MenuItem[] {
  const { state } = useChat();
  /** The current room, if the user moderates it and the person is an ordinary member of it. */
  const moderatedRoom = createMemo(() => {
    const room = currentRoom(state);
    const member = room?.members.find(({ uid }) => uid === person().uid);
    return room && member && !member.manager && isManager(state, room) ? room.name : null;
  });
  const entries = () => {
    const { name, uid } = person();
    const items = [
      dialogItem("Show profile", { kind: "person", name, uid }),
      ignoreItem(isIgnored(state, name, uid), name, uid),
    ];
    const room = moderatedRoom();
    if (room !== null)
      items.push(
        dialogItem(`Remove from ${sanitizeLine(room)}…`, {
          kind: "change",
          title: "Members",
          change: { action: "change_members", room, remove: [`=${uid}`] },
        }),
        dialogItem("Silence…", { kind: "mute", person: { name, uid }, room }),
      );
    if (isAdministrator(state.rank))
      items.push(dialogItem("Manage or ban…", { kind: "admin", list: "people", row: `=${uid}` }));
    return items;
  };
  return entries;
}
