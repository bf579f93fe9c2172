/** Takes the room's place while the user has named one that is not open. No button has the focus, so typing presses none. */
import { onMount, Show, type JSX } from "solid-js";
import type { RoomStates } from "../../machine/model/roomStates";
import { DEFAULT_ROOM, isExternal, isPrivate, signedName } from "../../machine/model/state";
import { toggleDrawer } from "../../machine/panels/ui";
import { openRoom } from "../../machine/rooms/rooms";
import { goToRoom, nearestPlace } from "../../machine/rooms/typedNames";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";

const BUTTON = "rounded-lg px-4 py-2 font-semibold";

/** The composer has gone with its room. From here, Tab reaches the buttons. */
function takeLostFocus(element: HTMLElement): void {
  onMount(() => {
    if (document.activeElement === document.body) element.focus();
  });
}

export function SoughtRoom(props: NonNullable<RoomStates["sought"]>): JSX.Element {
  const { state, run } = useChat();
  const title = (): string => sanitizeLine(signedName(props.name));
  const isWaiting = (): boolean => props.phase === "unchecked" || props.phase === "asking";
  const instead = (): string => nearestPlace(state, props.name) ?? state.rooms[0]?.name ?? DEFAULT_ROOM;
  return (
    <div ref={takeLostFocus} tabIndex={-1} class="remote m-auto p-6 text-center text-muted outline-none">
      <Show when={!isWaiting()} fallback={<p role="status">Looking for {title()}…</p>}>
        <p role="alert">
          {props.phase === "missing" ? `There is no room ${title()}.` : `${title()} could not be opened.`}
        </p>
        <div class="mt-3 flex flex-wrap justify-center gap-2">
          <button class={`${BUTTON} bg-accent text-accent-ink`} onClick={() => run(openRoom, instead())}>
            Go to {sanitizeLine(signedName(instead()))}
          </button>
          <button
            class={`${BUTTON} border border-line text-ink`}
            hidden={isExternal(state)}
            onClick={() => run(props.phase === "missing" ? openRoom : goToRoom, props.name)}
          >
            {props.phase === "missing"
              ? `Create the ${isPrivate(props.name) ? "private" : "public"} room ${title()}`
              : "Try again"}
          </button>
        </div>
      </Show>
      <button class="text-button mx-auto mt-3 block md:hidden" onClick={() => run(toggleDrawer, "rooms")}>
        Show rooms and settings
      </button>
    </div>
  );
}
