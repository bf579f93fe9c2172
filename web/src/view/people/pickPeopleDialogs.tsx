/** The dialogs that begin a conversation with the chosen people, and that bring them into an open room. */
import { untrack, type JSX } from "solid-js";
import { findRoom, signedName } from "../../machine/model/state";
import { userRef } from "../../machine/people/knownPeople";
import { isInRoom, showAdded } from "../../machine/people/roomMembers";
import { showConversation } from "../../machine/rooms/conversations";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { AccountDialog, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON } from "../parts/buttonStyles";
import { RestoredNote } from "../parts/RestoredNote";
import { createPeopleChoice, PeopleField } from "./PeopleField";

export function ConversationDialog(props: { names: string[] }): JSX.Element {
  const { state, run } = useChat();
  const { request, problem, isBusy } = useRequests();
  const close = useClose();
  const choice = createPeopleChoice(
    state,
    "conversation",
    untrack(() => props.names),
    undefined,
    true,
  );
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const people = choice.all();
    const answer = await request("conversation", { type: "conversation", users: people.map(userRef) });
    if (!answer) return;
    choice.form.discard();
    close();
    run(showConversation, answer);
  };
  return (
    <AccountDialog title="New direct message">
      <form onSubmit={submit}>
        <PeopleField
          id="partners"
          label="To"
          choice={choice}
          hasFocus
          describedBy="partners-effect partners-problem"
        />
        <p id="partners-effect" class="mt-3 text-sm text-muted">
          Choose one person or several. Only they can read it: adding somebody later begins a new
          conversation.
        </p>
        <RestoredNote form={choice.form} />
        <Problem id="partners-problem" class="mt-3" text={problem()} />
        <button type="submit" class={`mt-3 ${MAIN_BUTTON}`} disabled={isBusy() || choice.all().length === 0}>
          Open conversation
        </button>
      </form>
    </AccountDialog>
  );
}

export function AddPeopleDialog(props: { room: string }): JSX.Element {
  const { state, run } = useChat();
  const close = useClose();
  const room = untrack(() => findRoom(state, props.room));
  const choice = createPeopleChoice(
    state,
    `add to ${room?.name}`,
    [],
    ({ uid }) => room !== undefined && isInRoom(room, uid ?? ""),
    true,
  );
  const { request, problem, isBusy } = useRequests();
  let form!: HTMLFormElement;
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    if (isBusy()) return;
    const name = props.room;
    const people = choice.all();
    choice.setChosen(people);
    choice.setTyped("");
    for (const [index, person] of people.entries()) {
      if (!(await request("done", { type: "add_member", room: name, user: userRef(person) }))) return;
      run(showAdded, name, person.name);
      choice.setChosen(people.slice(index + 1));
    }
    choice.form.discard();
    // The user may have opened another dialog meanwhile.
    if (form.isConnected) close();
  };
  return (
    <AccountDialog title={`Add people to ${sanitizeLine(signedName(props.room))}`}>
      <form ref={form} onSubmit={submit}>
        <PeopleField id="added" label="People" choice={choice} hasFocus describedBy="added-effect" />
        <RestoredNote form={choice.form} />
        <p id="added-effect" class="mt-3 text-sm text-muted">
          The room appears in their list on all their devices. They can leave it again.
        </p>
        <Problem class="not-empty:mt-2" text={problem()} />
        <button type="submit" class={`mt-3 ${MAIN_BUTTON}`} disabled={choice.all().length === 0}>
          Add
        </button>
      </form>
    </AccountDialog>
  );
}
