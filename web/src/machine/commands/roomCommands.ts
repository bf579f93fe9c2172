/** The slash commands for private rooms, and those with which administrators mute and rename people. */
import { beginChange, changePerson } from "./administrationCommands";
import { requestWithToast } from "../people/accountRequests";
import { hasName } from "../people/knownPeople";
import { canClose, isManager } from "../people/personActions";
import { momentText } from "../../text/time";
import { splitMinutes } from "../../text/times";
import { roomNamed, warningNote, wordsOf } from "./commandParts";
import {
  findRoom,
  isConversation,
  isDirect,
  isGroup,
  isPrivate,
  DEFAULT_ROOM,
  type ComposerNote,
  type Room,
  type State,
} from "../model/state";
import { setOverlay } from "../panels/ui";
import type { UpdateContext } from "../model/updateContext";

export function createRoom(context: UpdateContext, _room: Room, argument: string): null {
  const [name = "", ...people] = wordsOf(argument);
  setOverlay(context, { kind: "create_room", name, people });
  return null;
}

/** Runs `/room`. It means the current room, unless another one follows the action. */
export function changeRoom(context: UpdateContext, current: Room, argument: string): ComposerNote | null {
  const [action, ...words] = wordsOf(argument);
  const isConfirmed = action === "archive" && words.at(-1) === "confirm";
  if (isConfirmed) words.pop();
  // In #web, `/room rename web team` may mean the name "web team".
  const isOtherRoom =
    isRoom(context.state, words[0]) && (words[0] !== current.name || isPrivate(current.name));
  const namesRoom = action === "rename" ? words.length > 1 && isOtherRoom : words.length > 0;
  const room = namesRoom ? roomNamed(words.shift() ?? "") : current.name;
  const name = words.join(" ");
  if (argument === "archived") setOverlay(context, { kind: "archived_rooms" });
  else if (!namesRoom && isConversation(current)) return warningNote("This is a conversation, not a room.");
  else if (action === "rename" && name === "") setOverlay(context, { kind: "rename_room", room });
  else if (action === "rename") beginChange(context, "Room", { action: "rename_room", room, name });
  else if ((action === "archive" || action === "unarchive") && name === "")
    beginChange(context, "Room", { action: `${action}_room`, room }, isConfirmed);
  else return warningNote("/room rename NEW, /room archive, /room unarchive or /room archived");
  return null;
}

function isRoom(state: State, word = ""): boolean {
  const isKnown = findRoom(state, word) ?? state.otherRooms.find(({ name }) => name === word);
  return /^[#&]/.test(word) || (isKnown !== undefined && !isDirect(word) && !state.directory.byName(word));
}

/** Without names, opens the dialog that offers people. */
export function addPeople(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const problem = memberProblem(context, room);
  if (problem !== null) return warningNote(problem);
  const add = wordsOf(argument).map((name) => name.replace(/^@/, ""));
  if (add.length > 0)
    return beginChange(context, "Members", { action: "change_members", room: room.name, add });
  setOverlay(context, { kind: "members", room: room.name, action: { kind: "add", names: [] } });
  return null;
}

export function expel(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const isExternal = context.state.directory.byName(argument.replace(/^@/, ""))?.external;
  const problem = isExternal && !isConversation(room) ? null : memberProblem(context, room);
  if (problem !== null) return warningNote(problem);
  if (argument === "") return warningNote("Whom? /expel NAME");
  const remove = wordsOf(argument).map((name) => memberNamed(room, name));
  if (remove.join() !== `=${context.state.me?.uid}`)
    return beginChange(context, "Members", { action: "change_members", room: room.name, remove });
  setOverlay(context, { kind: "members", room: room.name, action: { kind: "leave" } });
  return null;
}

/** Prefers the member's id, so that a request does not affect somebody who has taken the name a moment ago. */
function memberNamed(room: Room, typed: string): string {
  const member = room.members.find((one) => hasName(one, typed));
  return member ? `=${member.uid}` : typed.replace(/^@/, "");
}

export function makeManager(context: UpdateContext, room: Room, names: string): ComposerNote | null {
  const problem = memberProblem(context, room);
  if (problem !== null) return warningNote(problem);
  if (names === "") return warningNote("Whom? /moderator NAME");
  const stranger = wordsOf(names).find((name) => !room.members.some((one) => hasName(one, name)));
  if (stranger !== undefined) return warningNote(`${stranger} is not in ${room.name}.`);
  for (const name of wordsOf(names)) {
    const frame = {
      type: "member",
      room: room.name,
      user: memberNamed(room, name),
      on: true,
      manager: true,
    } as const;
    requestWithToast(context, frame, `${name} is a moderator of ${room.name} now.`);
  }
  return null;
}

/** Returns the reason why the user cannot add or remove members of this room, or null if the user can. */
function memberProblem({ state }: UpdateContext, room: Room): string | null {
  if (isDirect(room.name))
    return "This is between the two of you. /create makes a private room for more people.";
  if (isGroup(room)) return "The people of a conversation are fixed. /msg NAME,NAME begins another one.";
  if (!isPrivate(room.name)) return `Everybody can join #${room.name}, so nobody can be removed from it.`;
  if (isManager(state, room)) return null;
  const managers = room.members.filter((member) => member.manager).map((member) => member.name);
  return `Only the moderators of ${room.name} can do that: ${managers.join(", ")}.`;
}

/**
 * Opens the dialog that makes the room private and asks who may stay. If `argument` lists names, the dialog preselects
 * only those people.
 */
export function makePrivate(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  if (isDirect(room.name)) return warningNote("This is between the two of you.");
  const names = wordsOf(argument).map((name) => name.replace(/^@/, ""));
  return openCloseDialog(context, room, names.length > 0 ? { names } : {});
}

function openCloseDialog(
  context: UpdateContext,
  room: Room,
  choice: { names?: string[] },
): ComposerNote | null {
  if (isPrivate(room.name))
    return warningNote(`${room.name} is private already. /leave closes it on this device.`);
  if (room.name === DEFAULT_ROOM) return warningNote("Everybody starts in the lobby, so it stays public.");
  if (!canClose(context.state, room))
    return warningNote("Only administrators can make a room private. /leave leaves it.");
  setOverlay(context, { kind: "close_room", room: room.name, ...choice });
  return null;
}

/** In a private room that the user moderates, the command affects only that room. Anywhere else, it affects all rooms. */
export function silence(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const [, name = "", rest = ""] = /^(\S+)\s*([^]*)$/.exec(argument) ?? [];
  const [minutes, reason = ""] = splitMinutes(rest) ?? [];
  if (minutes === undefined) return warningNote("For how many minutes? /silence NAME 30, or 2h; 0 ends it");
  if (!isManager(context.state, room))
    return changePerson(
      context,
      name,
      "Silence",
      { action: "silence", minutes: `${minutes}`, reason },
      "/silence NAME MINUTES",
    );
  requestWithToast(
    context,
    { type: "mute", user: memberNamed(room, name), minutes, why: reason, room: room.name },
    minutes === 0
      ? `${name} can write again in ${room.name}.`
      : `${name} can read, but not write in ${room.name}, until ${momentText(context.now + minutes * 60_000, context.now)}.`,
  );
  return null;
}

export function renamePerson(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  if (isRoom(context.state, wordsOf(argument)[0]))
    return changeRoom(context, room, `rename ${argument.replace(/^(?![#&])/, "#")}`);
  const [, user = "", name = "", former] = /^(\S+)\s+@?(\S+)(?:\s+(keep|free))?$/.exec(argument) ?? [];
  const change = { action: "rename_user", name, free_old_name: former === "free" };
  return changePerson(
    context,
    user,
    "Rename",
    change,
    "/rename NAME NEWNAME. For this room: /room rename NEW",
  );
}
