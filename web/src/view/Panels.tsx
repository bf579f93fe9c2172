/** Chooses the panel beside the room for `state.panel`. */
import { Match, Switch, type JSX } from "solid-js";
import { currentRoom } from "../machine/model/state";
import { MentionsPanel } from "./catchUp/MentionsPanel";
import { useChat } from "./context";
import { FilesPanel } from "./files/FilesPanel";
import { PinsPanel } from "./threads/PinsPanel";
import { ThreadPanel } from "./threads/ThreadPanel";

export function Panels(): JSX.Element {
  const { state } = useChat();
  return (
    <Switch>
      <Match when={state.panel === "mentions"}>
        <MentionsPanel />
      </Match>
      <Match when={state.panel === "pins" && currentRoom(state)} keyed>
        {(room) => <PinsPanel room={room} />}
      </Match>
      <Match when={state.panel === "files" && currentRoom(state)} keyed>
        {(room) => <FilesPanel room={room} />}
      </Match>
      <Match when={state.thread} keyed>
        {(thread) => <ThreadPanel thread={thread} />}
      </Match>
    </Switch>
  );
}
