/**
 * The dialogs for administrators and owners: the list of people, actions on a person, access to the chat, and the audit
 * log.
 */
import { Match, Switch, type JSX } from "solid-js";
import { ChatAccessDialog } from "./ChatAccessDialog";
import { AuditDialog } from "./AuditDialog";
import { useChat } from "./context";
import { PeopleDialog } from "./PeopleDialog";
import { PersonActionDialog } from "./PersonActionDialog";
import { RoomDialogs } from "./RoomDialogs";

export function AdministrationDialogs(): JSX.Element {
  const { state } = useChat();
  return (
    <Switch fallback={<RoomDialogs />}>
      <Match when={state.overlay.kind === "people" && state.overlay} keyed>
        {(overlay) => <PeopleDialog filter={overlay.filter} />}
      </Match>
      <Match when={state.overlay.kind === "person_action" && state.overlay} keyed>
        {(overlay) => <PersonActionDialog overlay={overlay} />}
      </Match>
      <Match when={state.overlay.kind === "access" && state.overlay} keyed>
        {(overlay) => <ChatAccessDialog keep={overlay.keep ?? []} />}
      </Match>
      <Match when={state.overlay.kind === "audit" && state.overlay} keyed>
        {(overlay) => <AuditDialog room={overlay.room} />}
      </Match>
    </Switch>
  );
}
