/** The menu for a person. For administrators, the menu also contains actions such as removing the person. */
import { createMemo, createSignal, type JSX } from "solid-js";
import { ask } from "../../machine/people/accountRequests";
import { isIgnored } from "../../machine/attention/ignoring";
import { actionsOn, isAdministrator, isManager, MUTE_ACTIONS } from "../../machine/people/personActions";
import { currentRoom, type CurrentUser, type Overlay, type PersonAction } from "../../machine/model/state";
import type { PersonInfo } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { dialogItem, ignoreItem, MoreMenu } from "../parts/MoreMenu";

const ACTION_LABELS: Record<PersonAction, string> = {
  mute_ten_minutes: "Mute for ten minutes…",
  mute_hour: "Mute for an hour…",
  mute_day: "Mute for a day…",
  unmute: "Unmute…",
  rename: "Rename…",
  new_password: "New password…",
  appoint: "Make administrator…",
  dismiss: "Make member again…",
  remove: "Remove from this chat…",
  let_in: "Let in again…",
};

interface PersonMenuProps {
  person: CurrentUser;
  /**
   * The server's details about the person, such as the rank. If omitted, the menu requests them when an administrator
   * opens it.
   */
  info?: PersonInfo;
  /** The dialog or panel that appears after an action. */
  back?: Overlay;
  class: string;
  /** What the button shows instead of three dots. */
  children?: JSX.Element;
}

export function PersonMenu(props: PersonMenuProps): JSX.Element {
  const { state, run } = useChat();
  const [found, setFound] = createSignal<PersonInfo>();
  const lookUp = async () => {
    if (props.info || !isAdministrator(state.rank)) return;
    const answer = await ask(run, "people", { type: "people" });
    if (answer.type === "people") setFound(answer.people.find(({ uid }) => uid === props.person.uid));
  };
  const actionItem = (person: CurrentUser, action: PersonAction, room?: string) =>
    dialogItem(ACTION_LABELS[action], {
      kind: "person_action",
      action,
      person,
      ...(room === undefined ? {} : { room }),
      back: props.back ?? { kind: "none" },
    });
  /**
   * Returns the name of the current room if the signed-in user manages it and `props.person` is a member but not a
   * manager. Otherwise returns null.
   */
  const managedRoom = (): string | null => {
    const room = props.info ? undefined : currentRoom(state);
    const member = room?.members.find(({ uid }) => uid === props.person.uid);
    return room && member && !member.manager && isManager(state, room) ? room.name : null;
  };
  // The memo keeps the identity of the "ignore" item stable when the administrators' actions are added to the open
  // menu. Otherwise Solid would recreate the item's button, which would lose the focus.
  const ignoring = createMemo(() =>
    ignoreItem(isIgnored(state, props.person.name, props.person.uid), props.person.name, props.person.uid),
  );
  const card = createMemo(() => dialogItem("Show profile", { kind: "person", ...props.person }));
  const externalItems = () => {
    const person = props.info ?? found();
    if (person?.rank !== "member" || person.app) return [];
    const label = state.directory.isExternal(person.uid) ? "Rooms and last day…" : "Make external…";
    return [
      dialogItem(label, { kind: "external", words: [person.name], back: props.back ?? { kind: "none" } }),
    ];
  };
  const actions = () => {
    const person = props.info ?? found();
    const allowed = person ? actionsOn(person, state.rank) : [];
    const room = managedRoom();
    // In a private room that the user manages, muting applies only to that room. The server does not report who is
    // muted in the room, so the menu always offers to unmute.
    if (!room) return allowed.map((action) => actionItem(props.person, action));
    const others = allowed.filter((action) => !MUTE_ACTIONS.some((mute) => mute === action));
    return [
      dialogItem(`Take out of ${sanitizeLine(room)}…`, {
        kind: "members",
        room,
        action: { kind: "expel", names: [props.person.name] },
      }),
      ...MUTE_ACTIONS.map((action) => actionItem(props.person, action, room)),
      ...others.map((action) => actionItem(props.person, action)),
    ];
  };
  return (
    <MoreMenu
      label={`More for ${sanitizeLine(props.person.name)}`}
      entries={[...(props.info ? [] : [card()]), ignoring(), ...externalItems(), ...actions()]}
      class={props.class}
      onOpen={lookUp}
    >
      {props.children}
    </MoreMenu>
  );
}
