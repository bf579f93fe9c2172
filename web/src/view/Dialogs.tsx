/** Chooses the dialog for `state.overlay`. The page loads these dialogs together, as one file. */
import { Match, Switch, type JSX } from "solid-js";
import { AccountDialog } from "./accountParts";
import { AppDialog } from "./AppDialog";
import { AuditDialog } from "./AuditDialog";
import { ChatAccessDialog } from "./ChatAccessDialog";
import { CloseRoomDialog } from "./CloseRoomDialog";
import { DeviceDialog, InviteDialog } from "./codeDialogs";
import { CodeForm } from "./CodeForm";
import { CodesDialog } from "./CodesDialog";
import { useChat } from "./context";
import { CreateRoomDialog } from "./CreateRoomDialog";
import { DevicesDialog } from "./DevicesDialog";
import { FormerUserDialog } from "./FormerUserDialog";
import { HookDialog } from "./HookDialog";
import { MembersDialog } from "./MembersDialog";
import { NameDialog } from "./NameDialog";
import { PasswordDialog } from "./PasswordDialog";
import { PeopleDialog } from "./PeopleDialog";
import { PersonActionDialog } from "./PersonActionDialog";
import { SignOutDialog } from "./SignOutDialog";

// The sign-in page shows this form too, and loads it from this file.
export { CodeForm };

export function Dialogs(): JSX.Element {
  const { state } = useChat();
  return (
    <Switch>
      <Match when={state.overlay.kind === "sign_out"}>
        <SignOutDialog />
      </Match>
      <Match when={state.overlay.kind === "password"}>
        <PasswordDialog />
      </Match>
      <Match when={state.overlay.kind === "name"}>
        <NameDialog />
      </Match>
      <Match when={state.overlay.kind === "devices"}>
        <DevicesDialog />
      </Match>
      <Match when={state.overlay.kind === "device"}>
        <DeviceDialog />
      </Match>
      <Match when={state.overlay.kind === "invite"}>
        <InviteDialog />
      </Match>
      <Match when={state.overlay.kind === "codes"}>
        <CodesDialog />
      </Match>
      <Match when={state.overlay.kind === "app" && state.overlay} keyed>
        {(overlay) => <AppDialog overlay={overlay} />}
      </Match>
      <Match when={state.overlay.kind === "hook" && state.overlay} keyed>
        {(overlay) => <HookDialog name={overlay.name} room={overlay.room} />}
      </Match>
      <Match when={state.overlay.kind === "former_user"}>
        <FormerUserDialog />
      </Match>
      <Match when={state.overlay.kind === "code"}>
        <AccountDialog title="Sign in with a code">
          <CodeForm />
        </AccountDialog>
      </Match>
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
      <Match when={state.overlay.kind === "create_room" && state.overlay} keyed>
        {(overlay) => <CreateRoomDialog name={overlay.name} people={overlay.people} draft={overlay.draft} />}
      </Match>
      <Match when={state.overlay.kind === "members" && state.overlay} keyed>
        {(overlay) => <MembersDialog overlay={overlay} />}
      </Match>
      <Match when={state.overlay.kind === "close_room" && state.overlay} keyed>
        {(overlay) => <CloseRoomDialog room={overlay.room} names={overlay.names} />}
      </Match>
    </Switch>
  );
}
