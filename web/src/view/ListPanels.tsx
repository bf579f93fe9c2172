/**
 * Chooses the list beside the room for `state.panel`. The web app loads these panels and the thread together, as one
 * file.
 */
import { Match, Switch, type JSX } from "solid-js";
import { currentRoom } from "../machine/model/state";
import { MentionsPanel } from "./catchUp/MentionsPanel";
import { useChat } from "./context";
import { FilesPanel } from "./files/FilesPanel";
import { SavedPanel } from "./saved/SavedPanel";
import { PinsPanel } from "./threads/PinsPanel";
import { ThreadsPanel } from "./threads/ThreadsPanel";

export { ThreadPanel } from "./threads/ThreadPanel";

export function ListPanels(): JSX.Element {
  const { state } = useChat();
  return (
    <Switch>
      <Match when={state.panel === "mentions"}>
        <MentionsPanel />
      </Match>
      <Match when={state.panel === "threads"}>
        <ThreadsPanel />
      </Match>
      <Match when={state.panel === "saved"}>
        <SavedPanel />
      </Match>
      <Match when={state.panel === "pins" && currentRoom(state)} keyed>
        {(room) => <PinsPanel room={room} />}
      </Match>
      <Match when={state.panel === "files" && currentRoom(state)} keyed>
        {(room) => <FilesPanel room={room} />}
      </Match>
    </Switch>
  );
}
