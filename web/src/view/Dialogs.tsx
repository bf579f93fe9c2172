/** Chooses the dialog for `state.overlay`. The web app loads these dialogs together, as one file. */
import { Match, Show, Switch, type JSX } from "solid-js";
import type { Overlay } from "../machine/model/state";
import { AccountDialog } from "./parts/accountParts";
import { CloseRoomDialog } from "./rooms/CloseRoomDialog";
import { DeviceDialog } from "./account/codeDialogs";
import { CodeForm } from "./account/CodeForm";
import { isSettings, SettingsView } from "./account/SettingsView";
import { Administration, ChangeDialog, RoomAuditDialog, ShiftsDialog } from "./admin/Administration";
import { MuteDialog } from "./people/MuteDialog";
import { useChat } from "./context";
import { CreateRoomDialog } from "./rooms/CreateRoomDialog";
import { FormerUserDialog } from "./account/FormerUserDialog";
import { MembersDialog } from "./rooms/MembersDialog";
import { NameDialog } from "./account/NameDialog";
import { PasswordDialog } from "./account/PasswordDialog";
import { SignOnDialog } from "./signOn/SignOnDialog";
import { SignOutDialog } from "./account/SignOutDialog";
import { SecureAccountDialog } from "./account/SecureAccountDialog";
import { CommandsDialog } from "./composer/CommandsDialog";
import { ForwardDialog } from "./files/ForwardDialog";
import { ImageViewer } from "./files/ImageViewer";
import { AddPeopleDialog, ConversationDialog } from "./people/pickPeopleDialogs";
import { JoinRoomDialog } from "./rooms/JoinRoomDialog";
import { TeamDialog } from "./team/TeamDialog";
import { PictureDialog } from "./account/PictureDialog";
import { GroupsDialog } from "./attention/GroupsDialog";
import { PageFormDialog, PagesDialog } from "./attention/pageDialogs";
import { PersonCard } from "./people/PersonCard";
import { LostMessagesDialog } from "./status/LostMessagesDialog";
import { RemindDialog } from "./saved/RemindDialog";
import { ArchivedRoomsDialog, RenameRoomDialog } from "./rooms/roomStateDialogs";

export function Dialogs(): JSX.Element {
  const { state } = useChat();
  return (
    <Switch
      fallback={
        <Show when={state.overlay} keyed>
          {dialogFor}
        </Show>
      }
    >
      <Match when={isSettings(state.overlay)}>
        <SettingsView />
      </Match>
      <Match when={state.overlay.kind === "admin" && state.overlay}>
        {(overlay) => <Administration overlay={overlay()} />}
      </Match>
    </Switch>
  );
}

function dialogFor(overlay: Overlay): JSX.Element {
  switch (overlay.kind) {
    case "person":
      return <PersonCard name={overlay.name} uid={overlay.uid} />;
    case "picture":
      return <PictureDialog />;
    case "groups":
      return <GroupsDialog name={overlay.name} />;
    case "lost":
      return <LostMessagesDialog />;
    case "remind":
      return <RemindDialog id={overlay.id} />;
    case "commands":
      return <CommandsDialog query={overlay.query} />;
    case "join_room":
      return <JoinRoomDialog />;
    case "conversation":
      return <ConversationDialog names={overlay.names} />;
    case "add_people":
      return <AddPeopleDialog room={overlay.room} />;
    case "sign_out":
      return <SignOutDialog />;
    case "password":
      return <PasswordDialog />;
    case "name":
      return <NameDialog />;
    case "secure_account":
      return <SecureAccountDialog />;
    case "device":
      return <DeviceDialog />;
    case "rename_room":
      return <RenameRoomDialog room={overlay.room} />;
    case "archived_rooms":
      return <ArchivedRoomsDialog />;
    case "team":
      return <TeamDialog />;
    case "former_user":
      return <FormerUserDialog />;
    case "sign_on":
      return <SignOnDialog />;
    case "code":
      return (
        <AccountDialog title="Sign in with a code">
          <CodeForm />
        </AccountDialog>
      );
    case "change":
      return <ChangeDialog title={overlay.title} change={overlay.change} isConfirmed={overlay.isConfirmed} />;
    case "shifts":
      return <ShiftsDialog />;
    case "pages":
      return <PagesDialog filter={overlay.filter} />;
    case "page_form":
      return <PageFormDialog overlay={overlay} />;
    case "audit":
      return <RoomAuditDialog room={overlay.room} />;
    case "mute":
      return <MuteDialog person={overlay.person} room={overlay.room} />;
    case "create_room":
      return <CreateRoomDialog name={overlay.name} people={overlay.people} draft={overlay.draft} />;
    case "members":
      return <MembersDialog overlay={overlay} />;
    case "close_room":
      return <CloseRoomDialog room={overlay.room} names={overlay.names} />;
    case "forward":
      return <ForwardDialog id={overlay.id} to={overlay.to} />;
    case "image":
      return <ImageViewer overlay={overlay} />;
    default:
      return null;
  }
}
