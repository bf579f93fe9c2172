/**
 * Lists the members of a private room. Managers can add people, remove them, and make other members managers. Every
 * member can give up their membership.
 */
import { createEffect, createSignal, For, onCleanup, onMount, Show, type JSX } from "solid-js";
import { userRef, type KnownPerson } from "../../machine/people/knownPeople";
import { isManager } from "../../machine/people/personActions";
import { requestPeople } from "../../machine/people/presence";
import { findRoom, type Overlay, type Room } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import type { MemberInfo } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { AccountDialog, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";
import { RestoredNote } from "../parts/RestoredNote";
import { MemberQuestion, titleFor, type MemberChange } from "./MemberQuestion";
import { MoreMenu } from "../parts/MoreMenu";
import { createPeopleChoice, PeopleField, type PeopleChoice } from "../people/PeopleField";
import { PersonLine } from "../people/PersonLine";

type MembersOverlay = Extract<Overlay, { kind: "members" }>;

export function MembersDialog(props: { overlay: MembersOverlay }): JSX.Element {
  const { state, run } = useChat();
  const { room: name, action } = props.overlay;
  const room = () => findRoom(state, name);
  // Closes the dialog when the room disappears from the state, because the user has left it or was removed from it.
  createEffect(() => room() ?? run(setOverlay, { kind: "none" }));
  const [change, setChange] = createSignal<MemberChange | null>(action?.kind === "leave" ? action : null);
  return (
    <AccountDialog title={titleFor(sanitizeLine(name), change())}>
      <Show when={room()} keyed>
        {(room) => <Members room={room} overlay={props.overlay} change={change()} setChange={setChange} />}
      </Show>
    </AccountDialog>
  );
}

function Members(props: {
  room: Room;
  overlay: MembersOverlay;
  change: MemberChange | null;
  setChange: (change: MemberChange | null) => void;
}): JSX.Element {
  const { state, run } = useChat();
  const { action } = props.overlay;
  const refresh = () => run(requestPeople, props.room);
  onMount(refresh);
  const isMember = ({ uid }: { uid: string | null }) => props.room.members.some((one) => one.uid === uid);
  // The names that the user has typed are kept here and not in `AddForm`, because a confirmation such as "Take bob
  // out?" unmounts the form for a while.
  const choice = createPeopleChoice(
    state,
    `members of ${props.room.name}`,
    action?.kind === "add" ? action.names : [],
    isMember,
  );
  // Adding the preselected people empties the field, which is no input to keep.
  onCleanup(() => choice.all().length === 0 && choice.form.discard());
  // If the dialog opened directly on a confirmation, cancelling that confirmation closes the dialog. Cancelling a later
  // one returns to the member list.
  const firstChange = props.change;
  const closeDialog = useClose();
  let wasAsked = false;
  const [failure, setFailure] = createSignal<AddFailure | null>(
    props.overlay.problem === undefined
      ? null
      : { person: choice.chosen()[0], problem: props.overlay.problem },
  );
  const members = () =>
    [...props.room.members].sort(
      (a, b) => Number(b.manager ?? false) - Number(a.manager ?? false) || (a.name < b.name ? -1 : 1),
    );
  return (
    <Show
      when={props.change}
      keyed
      fallback={
        <>
          <Show when={isManager(state, props.room)}>
            <AddForm
              room={props.room}
              choice={choice}
              failure={failure()}
              setFailure={setFailure}
              onDone={refresh}
            />
          </Show>
          <ul
            // When a confirmation closes, its focused button is gone. So the list gets the focus.
            ref={(list) => wasAsked && queueMicrotask(() => list.focus())}
            tabindex="-1"
            aria-label="Members"
            class="-mx-2 max-h-[min(22rem,45vh)] overflow-y-auto outline-none low:max-h-none"
          >
            <For each={members()}>
              {(member) => (
                <li class="flex items-center gap-3 rounded-lg px-2 py-1.5 hover:bg-hover">
                  <Member room={props.room} member={member} choose={props.setChange} />
                </li>
              )}
            </For>
          </ul>
          <button class={`mt-4 text-sm ${QUIET_BUTTON}`} onClick={() => props.setChange({ kind: "leave" })}>
            Leave permanently…
          </button>
        </>
      }
    >
      {(change) => (
        <MemberQuestion
          room={props.room}
          change={change}
          close={(isDone) => {
            // Nothing to do after the user has left the room: the room disappears, which closes the dialog.
            if (isDone && change.kind === "leave") return;
            if (!isDone && change === firstChange) return closeDialog();
            wasAsked = true;
            props.setChange(null);
            refresh();
          }}
        />
      )}
    </Show>
  );
}

function Member(props: {
  room: Room;
  member: MemberInfo;
  choose: (change: MemberChange) => void;
}): JSX.Element {
  const { state } = useChat();
  const { member } = props;
  const isSelf = member.uid === state.me?.uid;
  const isHere = () => props.room.users.byUid(member.uid) !== undefined;
  const item = (label: string, kind: "expel" | "promote" | "step_down") => ({
    label,
    run: () => props.choose({ kind, member }),
  });
  const items = () => {
    if (!isManager(state, props.room)) return [];
    if (isSelf) return [item("Stop moderating this room…", "step_down")];
    // A manager can neither demote nor remove another manager.
    if (member.manager) return [];
    return [item("Make moderator…", "promote"), item("Remove from this room…", "expel")];
  };
  return (
    <>
      <PersonLine
        person={member}
        description={`${member.manager ? "moderator, " : ""}${isHere() ? "online" : "offline"}`}
        isFaded={!isHere()}
      />
      <Show when={items().length > 0}>
        <MoreMenu label={`More for ${sanitizeLine(member.name)}`} entries={items()} class="icon-button" />
      </Show>
    </>
  );
}

/** A failed attempt to add a person, made either in this dialog or in the dialog that created the room. */
interface AddFailure {
  person: KnownPerson | undefined;
  problem: string;
}

interface AddFormProps {
  room: Room;
  choice: PeopleChoice;
  failure: AddFailure | null;
  setFailure: (failure: AddFailure | null) => void;
  onDone: () => void;
}

function AddForm(props: AddFormProps): JSX.Element {
  const { choice } = props;
  const { request, problem, isBusy } = useRequests();
  const [added, setAdded] = createSignal("");
  /** Why a person could not be added; null once the user has deselected that person. */
  const shownProblem = () => {
    const { failure } = props;
    return failure && choice.chosen().some((person) => person === failure.person) ? failure.problem : null;
  };
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    setAdded("");
    props.setFailure(null);
    const names: string[] = [];
    const people = choice.all();
    choice.setChosen(people);
    choice.setTyped("");
    for (const person of people) {
      const user = userRef(person);
      if (!(await request("ok", { type: "member", room: props.room.name, user, on: true }))) {
        props.setFailure({ person, problem: problem() ?? "" });
        break;
      }
      names.push(sanitizeLine(person.name));
      choice.setChosen(choice.chosen().filter((other) => other !== person));
    }
    if (names.length > 0) setAdded(`${names.join(", ")} can read this room now.`);
    props.onDone();
  };
  return (
    <form class="mb-4" onSubmit={submit}>
      <PeopleField
        id="new-members"
        label="Add people"
        choice={choice}
        // The field gets no focus on a phone, because the phone's keyboard would cover the list.
        hasFocus={matchMedia("(hover: hover)").matches}
        describedBy="new-members-effect new-members-problem"
      />
      <RestoredNote form={choice.form} />
      <p id="new-members-effect" class="mt-2 text-sm">
        They will see everything that was said here, from the beginning.
      </p>
      <div class="mt-2">
        <Problem id="new-members-problem" text={shownProblem()} />
        <p role="status" class="remote text-sm text-muted">
          {added()}
        </p>
      </div>
      <button type="submit" class={`mt-2 ${MAIN_BUTTON}`} disabled={isBusy() || choice.all().length === 0}>
        Add
      </button>
    </form>
  );
}
