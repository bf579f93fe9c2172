/** The dialogs for creating a private room, for managing its members, and for making a public room private. */
import { Match, Switch, type JSX } from "solid-js";
import { CloseRoomDialog } from "./CloseRoomDialog";
import { useChat } from "./context";
import { CreateRoomDialog } from "./CreateRoomDialog";
import { MembersDialog } from "./MembersDialog";

export function RoomDialogs(): JSX.Element {
  const { state } = useChat();
  return (
    <Switch>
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
