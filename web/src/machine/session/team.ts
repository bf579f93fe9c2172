/** The team's name and settings, the owner's welcome, and the first steps of a new member. */
import type { TeamInfo } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import type { UpdateContext } from "../model/updateContext";
import { openRoom } from "../rooms/rooms";
import { currentRoom, findRoom } from "../model/state";

/** Opens the welcome once for each visit, and never over another dialog. */
export function onTeam(context: UpdateContext, team: TeamInfo): void {
  const { state } = context;
  if (team.welcome && !state.team.welcome && state.overlay.kind === "none") state.overlay = { kind: "team" };
  state.team = {
    rooms: team.rooms,
    welcome: team.welcome === true,
    exposed: team.exposed === true,
    ...(team.trial && { trial: team.trial }),
  };
  setTeamName(context, team.name);
  // A member's new device would begin in the lobby, where a team often never writes.
  const first = team.rooms.find((name) => findRoom(state, name)?.joined);
  const room = currentRoom(state);
  if (state.isRoomUnchosen && first && room?.history.newestTs === 0 && room.draft.text === "")
    openRoom(context, first);
  state.isRoomUnchosen = false;
}

/** The browser saves the name, so that the next visit shows it from the start. */
export function setTeamName(context: UpdateContext, name = ""): void {
  const shown = sanitizeLine(name).trim() || null;
  if (shown === context.state.teamName) return;
  context.state.teamName = shown;
  context.addEffect({ type: "save_value", key: "team", value: shown });
}

/** Shows a new member the first of the team's rooms, unless the member goes to another room meanwhile. */
export function showFirstRoom(context: UpdateContext): void {
  const { current } = context.state;
  context.ask({ type: "team" }, (answer, context) => {
    const first = answer?.type === "team" ? answer.rooms[0] : undefined;
    if (first !== undefined && context.state.current === current) openRoom(context, first);
  });
}

/** Keeps the full name that a new member has typed into the field for the name. */
export function saveFullName(context: UpdateContext, fullName: string): void {
  context.ask({ type: "profile", full_name: fullName }, (answer, context) => {
    if (answer === null || answer.type === "error")
      context.showToast("Your full name is not saved. You can type it in Settings.", "warn");
  });
}
