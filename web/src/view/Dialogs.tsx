/** Chooses the dialog for `state.overlay`. The page loads these dialogs together, as one file. */
import { Show, type JSX } from "solid-js";
import type { Overlay } from "../machine/model/state";
import { AccountDialog } from "./parts/accountParts";
import { AppDialog } from "./admin/AppDialog";
import { AuditDialog } from "./admin/AuditDialog";
import { ChatAccessDialog } from "./admin/ChatAccessDialog";
import { CloseRoomDialog } from "./rooms/CloseRoomDialog";
import { DeviceDialog, InviteDialog } from "./account/codeDialogs";
import { CodeForm } from "./account/CodeForm";
import { CodesDialog } from "./account/CodesDialog";
import { useChat } from "./context";
import { CreateRoomDialog } from "./rooms/CreateRoomDialog";
import { DevicesDialog } from "./account/DevicesDialog";
import { FormerUserDialog } from "./account/FormerUserDialog";
import { HealthDialog } from "./admin/HealthDialog";
import { HookDialog } from "./admin/HookDialog";
import { MembersDialog } from "./rooms/MembersDialog";
import { NameDialog } from "./account/NameDialog";
import { PasswordDialog } from "./account/PasswordDialog";
import { PeopleDialog } from "./admin/PeopleDialog";
import { PersonActionDialog } from "./admin/PersonActionDialog";
import { SignOnDialog } from "./signOn/SignOnDialog";
import { SignOutDialog } from "./account/SignOutDialog";
import { SecondFactorDialog } from "./account/SecondFactorDialog";
import { SecureAccountDialog } from "./account/SecureAccountDialog";
import { SettingsDialog } from "./account/SettingsDialog";
import { CommandsDialog } from "./composer/CommandsDialog";
import { ForwardDialog } from "./files/ForwardDialog";
import { ImageViewer } from "./files/ImageViewer";
import { AddPeopleDialog, ConversationDialog } from "./people/pickPeopleDialogs";
import { NotificationsDialog } from "./notifications/NotificationsDialog";
import { JoinRoomDialog } from "./rooms/JoinRoomDialog";
import { TeamDialog } from "./team/TeamDialog";
import { PictureDialog } from "./account/PictureDialog";
import { GroupsDialog } from "./calls/GroupsDialog";
import { PersonCard } from "./people/PersonCard";
import { RemindDialog } from "./saved/RemindDialog";
import { ExternalDialog } from "./admin/externalDialogs";
import { ArchivedRoomsDialog, ArchiveRoomDialog, RenameRoomDialog } from "./rooms/roomStateDialogs";

export function Dialogs(): JSX.Element {
  const { state } = useChat();
  return (
    <Show when={state.overlay} keyed>
      {dialogFor}
    </Show>
  );
}

function dialogFor(overlay: Overlay): JSX.Element {
  switch (overlay.kind) {
    case "settings":
      return <SettingsDialog />;
    case "notifications":
      return <NotificationsDialog />;
    case "person":
      return <PersonCard name={overlay.name} uid={overlay.uid} />;
    case "picture":
      return <PictureDialog />;
    case "groups":
      return <GroupsDialog />;
    case "remind":
      return <RemindDialog id={overlay.id} />;
    case "commands":
      return <CommandsDialog />;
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
    case "devices":
      return <DevicesDialog />;
    case "secure_account":
      return <SecureAccountDialog />;
    case "second_factor":
      return <SecondFactorDialog turn={overlay.turn} />;
    case "device":
      return <DeviceDialog />;
    case "invite":
      return <InviteDialog words={overlay.words} />;
    case "external":
      return <ExternalDialog words={overlay.words} back={overlay.back} />;
    case "rename_room":
      return <RenameRoomDialog room={overlay.room} name={overlay.name} />;
    case "archive_room":
      return <ArchiveRoomDialog room={overlay.room} />;
    case "archived_rooms":
      return <ArchivedRoomsDialog />;
    case "team":
      return <TeamDialog />;
    case "codes":
      return <CodesDialog />;
    case "app":
      return <AppDialog overlay={overlay} />;
    case "hook":
      return <HookDialog name={overlay.name} room={overlay.room} />;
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
    case "people":
      return <PeopleDialog filter={overlay.filter} />;
    case "person_action":
      return <PersonActionDialog overlay={overlay} />;
    case "access":
      return <ChatAccessDialog keep={overlay.keep ?? []} />;
    case "health":
      return <HealthDialog />;
    case "audit":
      return <AuditDialog room={overlay.room} />;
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
