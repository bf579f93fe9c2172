/** The text above a room's first loaded message. */
import { type JSX, Match, Show, Switch } from "solid-js";
import { DEFAULT_ROOM, hasNode, type Room } from "../../machine/model/state";
import { describeStoring } from "../../machine/offline/storing";
import { setPanel } from "../../machine/panels/ui";
import { useChat } from "../context";
import { lazyView } from "../lazyView";

const TrialGuide = lazyView(() => import("../team/TrialGuide").then((part) => part.TrialGuide));

/** `rendersAll` is false while a room that was just opened shows only its newest messages. */
export function HistoryStart(props: { room: Room; rendersAll: boolean }): JSX.Element {
  const { state, run } = useChat();
  const isOpen = () => props.room.phase === "open";
  const trial = () => props.room.name === DEFAULT_ROOM && isOpen() && state.team.trial;
  return (
    <div class="px-4 pt-6 text-center text-sm text-muted">
      <Switch>
        <Match when={!isOpen() && !props.room.isCopy}>
          <p class="pulse pb-6" hidden={state.connection.phase === "ended"}>
            {state.connection.phase === "up" ? "Opening the room…" : "Waiting for the connection…"}
          </p>
          <Show when={state.connection.tries > 0 && !state.isMember}>
            <p class="pb-6">{describeStoring(state)}</p>
          </Show>
        </Match>
        <Match when={props.room.history.hasOlder}>
          <p classList={{ pulse: hasNode(state) }} hidden={!props.rendersAll}>
            {hasNode(state) ? "Loading older messages…" : "Older messages need a connection."}
            <Show when={props.room.isCopy && state.offline.copy.pins(props.room.name)?.length}>
              <button class="text-button" onClick={() => run(setPanel, "pins")}>
                Show the pins
              </button>
            </Show>
          </p>
        </Match>
        <Match when={trial()}>{(running) => <TrialGuide trial={running()} />}</Match>
        <Match when={props.room.timeline.length === 0}>
          <p class="pb-6">No messages yet.</p>
        </Match>
        <Match when={props.rendersAll}>
          <p>There are no older messages.</p>
        </Match>
      </Switch>
    </div>
  );
}
