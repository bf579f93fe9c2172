/** Lists the rooms in which new members land, and adds or removes one. */
import { For, type JSX } from "solid-js";
import { DEFAULT_ROOM, isDirect, isPrivate } from "../../machine/model/state";
import { proposeRoomName } from "../../text/nameProposal";
import { sanitizeLine } from "../../text/sanitize";
import { NameProposal } from "../account/NameProposal";
import { useChat } from "../context";
import { HINT, SMALL_BUTTON } from "../notifications/parts";
import { Problem } from "../parts/Problem";
import { Close } from "../parts/icons";

/** The dialog suggests the chat's own rooms first, and then these. */
const USUAL_ROOMS = ["general", "random"];
const SUGGESTIONS_MAX = 3;

const CHIP = "remote flex h-8 max-w-full items-center rounded-full px-3 pointer-coarse:h-11";

/** Returns the rooms in a text such as `#general, ops`. */
export function roomsIn(text: string): string[] {
  return text.split(",").flatMap((part) => part.trim().replace(/^#/, "") || []);
}

export function LandingRooms(props: {
  typed: string;
  setTyped: (text: string) => void;
  addTyped: () => void;
  setRooms: (rooms: string[]) => void;
  isBusy: boolean;
  problem: string | null;
}): JSX.Element {
  const { state } = useChat();
  let list!: HTMLUListElement;
  const suggestions = () => {
    const known = [...state.rooms, ...state.otherRooms].map(({ name }) => name);
    const isOffered = (name: string) =>
      !isDirect(name) && !isPrivate(name) && name !== DEFAULT_ROOM && !state.team.rooms.includes(name);
    return [...new Set([...known, ...USUAL_ROOMS])].filter(isOffered).slice(0, SUGGESTIONS_MAX);
  };
  // Without its `&`, a private room would become an open one. The node explains why it refuses that.
  const misspelt = () =>
    roomsIn(props.typed).find((room) => !isPrivate(room) && proposeRoomName(room, state.limits.room)) ?? "";
  const change = (rooms: string[]) => {
    // Each request replaces the whole list, so a second one has to wait for the answer to the first.
    if (props.isBusy) return;
    // The clicked button disappears, so the list gets the focus.
    list.focus();
    props.setRooms(rooms);
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        if (!props.isBusy) props.addTyped();
      }}
    >
      <h3 id="team-rooms-title" class="font-semibold">
        Rooms for new members
      </h3>
      <p class={HINT}>
        New members join these and the lobby, and begin in the first. A new name creates a room.
      </p>
      <div class="mt-2 flex flex-wrap gap-1.5">
        <ul
          ref={list}
          tabindex="-1"
          aria-labelledby="team-rooms-title"
          class="flex max-w-full flex-wrap gap-1.5 outline-none empty:-mr-1.5"
        >
          <For each={state.team.rooms}>
            {(room) => (
              <li class={`${CHIP} bg-accent-soft pr-0 font-medium text-accent`}>
                <span class="truncate">#{sanitizeLine(room)}</span>
                <button
                  type="button"
                  class="flex aspect-square h-full flex-none items-center justify-center rounded-full hover:bg-hover"
                  aria-label={`Remove ${sanitizeLine(room)} from the list`}
                  onClick={() => change(state.team.rooms.filter((other) => other !== room))}
                >
                  <Close class="size-3.5" />
                </button>
              </li>
            )}
          </For>
        </ul>
        <For each={suggestions()}>
          {(room) => (
            <button
              type="button"
              class={`${CHIP} border border-dashed border-line-strong text-muted hover:bg-hover hover:text-ink`}
              aria-label={`Add ${sanitizeLine(room)}`}
              onClick={() => change([...state.team.rooms, room])}
            >
              <span class="truncate">+ {sanitizeLine(room)}</span>
            </button>
          )}
        </For>
      </div>
      <div class="mt-2 flex gap-2">
        <input
          id="team-rooms"
          class="field min-w-0 flex-1 px-3 py-2 placeholder:text-muted"
          placeholder="Another room"
          // On a phone, the keyboard would cover half of the dialog.
          autofocus={matchMedia("(hover: hover)").matches}
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          value={props.typed}
          aria-label="Rooms to add"
          aria-invalid={props.problem !== null}
          aria-describedby="team-rooms-problem"
          onInput={(event) => props.setTyped(event.currentTarget.value)}
        />
        <button type="submit" class={SMALL_BUTTON}>
          Add
        </button>
      </div>
      <NameProposal
        isRoom
        typed={misspelt()}
        accept={(name) => {
          props.setTyped(props.typed.replace(misspelt(), name));
          if (misspelt() === "") props.addTyped();
        }}
      />
      <Problem
        id="team-rooms-problem"
        class="not-empty:mt-2"
        text={misspelt() === "" ? props.problem : null}
      />
    </form>
  );
}
