/** Sets up the team: its name, the rooms in which new members land, and its invitation. A new owner sees it first. */
import { type JSX, onCleanup, Show } from "solid-js";
import { hasNode } from "../../machine/model/state";
import { openRoom } from "../../machine/rooms/rooms";
import type { ClientFrame } from "../../protocol/frames";
import { useChat } from "../context";
import { SMALL_BUTTON } from "../notifications/parts";
import { ThisDevice } from "../notifications/ThisDevice";
import { AccountDialog, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON } from "../parts/buttonStyles";
import { createForm } from "../parts/form";
import { RestoredNote } from "../parts/RestoredNote";
import { LandingRooms, roomsIn } from "./LandingRooms";
import { OpenChatWarning } from "./OpenChatBar";
import { TeamInvitation } from "./TeamInvitation";

type Change = Omit<Extract<ClientFrame, { type: "set_team" }>, "type">;

const SECTION = "mt-4 border-t border-line pt-4";

export function TeamDialog(): JSX.Element {
  const { state, run } = useChat();
  const close = useClose();
  const isWelcome = state.team.welcome === true;
  const naming = useRequests();
  const choosing = useRequests();
  const finishing = useRequests();
  const form = createForm(state, "team", () => ({ name: state.teamName ?? "", newRooms: "" }));
  const set = async (requests: typeof naming, change: Change) =>
    (await requests.request("team", { type: "set_team", ...change })) !== null;

  // Closing the welcome is an answer too, so it does not return at the next visit.
  onCleanup(() => state.team.welcome && hasNode(state) && void set(finishing, { welcomed: true }));
  const saveName = async () => {
    const { name } = form.changes();
    if (name === undefined) return true;
    if (!(await set(naming, { name }))) return false;
    form.markSaved({ name });
    return true;
  };
  const addRooms = async () => {
    const { newRooms } = form.values();
    const added = roomsIn(newRooms);
    if (added.length > 0 && !(await set(choosing, { rooms: [...state.team.rooms, ...added] }))) return false;
    form.markSaved({ newRooms });
    return true;
  };
  /** Also saves what is typed but not saved yet. */
  const finish = async () => {
    if (!(await saveName())) return document.getElementById("team-name")?.focus();
    if (!(await addRooms())) return document.getElementById("team-rooms")?.focus();
    if (state.team.welcome && !(await set(finishing, { welcomed: true }))) return;
    close();
    // The owner waits for the team where it arrives.
    if (isWelcome && state.team.rooms[0] !== undefined) run(openRoom, state.team.rooms[0]);
  };

  return (
    <AccountDialog title="Set up your team" class="w-[34rem] scroll-pb-20">
      <div class="text-sm">
        <Show when={state.team.exposed}>
          <p class="mb-4 flex flex-wrap gap-x-3 rounded-xl bg-warn-soft px-3.5 py-2.5 text-warn">
            <OpenChatWarning />
          </p>
        </Show>
        <Show when={isWelcome}>
          <p class="remote mb-4">
            Welcome! You own {state.teamName ?? "this chat"}. Choose its rooms, and invite your team.
          </p>
        </Show>
        <RestoredNote form={form} />
        <form
          class="flex items-center gap-2"
          onSubmit={(event) => {
            event.preventDefault();
            void saveName();
          }}
        >
          <label for="team-name" class="mr-1 flex-none font-semibold">
            Team name
          </label>
          <input
            id="team-name"
            class="field min-w-0 flex-1 px-3 py-2"
            autocomplete="off"
            value={form.values().name}
            aria-invalid={naming.problem() !== null}
            aria-describedby="team-name-problem"
            onInput={(event) => form.set("name", event.currentTarget.value)}
          />
          <Show when={form.changes().name !== undefined}>
            <button
              type="submit"
              class={`self-stretch ${SMALL_BUTTON}`}
              onClick={() => document.getElementById("team-name")?.focus()}
            >
              Save
            </button>
          </Show>
        </form>
        <Problem id="team-name-problem" class="not-empty:mt-2" text={naming.problem()} />
        <div class={SECTION}>
          <LandingRooms
            typed={form.values().newRooms}
            setTyped={(text) => form.set("newRooms", text)}
            addTyped={addRooms}
            setRooms={(rooms) => set(choosing, { rooms })}
            isBusy={choosing.isBusy()}
            problem={choosing.problem()}
          />
        </div>
        <div class={SECTION}>
          <TeamInvitation />
        </div>
        <div class="mt-4 border-t border-line pt-2.5">
          <ThisDevice />
        </div>
        <Problem class="not-empty:mt-2" text={finishing.problem()} />
      </div>
      <div class="sticky bottom-0 -mx-5 mt-2.5 -mb-5 flex items-center justify-between gap-3 border-t border-line bg-raised px-5 py-3">
        <p class="text-xs text-muted">
          {isWelcome && "To change these later, click your name, then Administration."}
        </p>
        <button class={MAIN_BUTTON} onClick={finish}>
          Done
        </button>
      </div>
    </AccountDialog>
  );
}
