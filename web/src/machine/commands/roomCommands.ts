/** The slash commands for private rooms, and those with which administrators mute and rename people. */
import { changeExternal } from "./administrationCommands";
import { requestAnswer, requestWithToast } from "../people/accountRequests";
import { hasName } from "../people/knownPeople";
import { canClose, isManager } from "../people/personActions";
import { resolveUser } from "../people/personLookup";
import { renameMember } from "../people/renaming";
import { momentText } from "../../text/time";
import { roomNamed, warningNote, wordsOf } from "./commandParts";
import {
  findRoom,
  isConversation,
  isDirect,
  isGroup,
  isPrivate,
  DEFAULT_ROOM,
  type ComposerNote,
  type MemberAction,
  type Room,
  type State,
} from "../model/state";
import { setOverlay } from "../panels/ui";
import type { UpdateContext } from "../model/updateContext";
import { unarchiveRoom } from "../rooms/roomStates";

export function createRoom(context: UpdateContext, _room: Room, argument: string): null {
  const [name = "", ...people] = wordsOf(argument);
  setOverlay(context, { kind: "create_room", name, people });
  return null;
}

/** Runs `/room`. It means the current room, unless another one follows the action. */
export function changeRoom(context: UpdateContext, current: Room, argument: string): ComposerNote | null {
  const [action, ...words] = wordsOf(argument);
  const namesRoom =
    action === "rename" ? words.length > 1 && isRoom(context.state, words[0]) : words.length > 0;
  const room = namesRoom ? roomNamed(words.shift() ?? "") : current.name;
  if (action === "archived") setOverlay(context, { kind: "archived_rooms" });
  else if (!namesRoom && isConversation(current)) return warningNote("This is a conversation, not a room.");
  else if (action === "rename") setOverlay(context, { kind: "rename_room", room, name: words.join(" ") });
  else if (action === "archive") setOverlay(context, { kind: "archive_room", room });
  else if (action === "unarchive") unarchiveRoom(context, room);
  else return warningNote("/room rename NEW, /room archive, /room unarchive or /room archived");
  return null;
}

function isRoom(state: State, word = ""): boolean {
  const isKnown = findRoom(state, word) ?? state.otherRooms.find(({ name }) => name === word);
  return /^[#&]/.test(word) || (isKnown !== undefined && !isDirect(word) && !state.directory.byName(word));
}

/** Opens the dialog that adds people. The dialog warns that new members can read all earlier messages. */
export function addPeople(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const problem = memberProblem(context, room);
  if (problem !== null) return warningNote(problem);
  const action = { kind: "add", names: wordsOf(argument) } as const;
  setOverlay(context, { kind: "members", room: room.name, action });
  return null;
}

export function expel(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  if (!isPrivate(room.name) && context.state.directory.byName(argument.replace(/^@/, ""))?.external)
    return changeExternal(context, room, `${argument} remove`);
  const problem = memberProblem(context, room);
  if (problem !== null) return warningNote(problem);
  if (argument === "") return warningNote("Whom? /expel NAME");
  const member = room.members.find((one) => hasName(one, argument));
  if (!member) return warningNote(`${argument} is not in ${room.name}.`);
  const isSelf = member.uid === context.state.me?.uid;
  const action: MemberAction = isSelf ? { kind: "leave" } : { kind: "expel", names: [member.name] };
  setOverlay(context, { kind: "members", room: room.name, action });
  return null;
}

export function makeManager(context: UpdateContext, room: Room, name: string): ComposerNote | null {
  const problem = memberProblem(context, room);
  if (problem !== null) return warningNote(problem);
  const member = room.members.find((one) => hasName(one, name));
  if (!member) return warningNote(name === "" ? "Whom? /moderator NAME" : `${name} is not in ${room.name}.`);
  const frame = { type: "member", room: room.name, user: `=${member.uid}`, on: true, manager: true } as const;
  requestWithToast(context, frame, `${member.name} is a moderator of ${room.name} now.`);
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
    return warningNote(`${room.name} is private already. /leave closes it on this page.`);
  if (room.name === DEFAULT_ROOM) return warningNote("Everybody starts in the lobby, so it stays public.");
  if (!canClose(context.state, room))
    return warningNote("Only administrators can make a room private. /leave leaves it.");
  setOverlay(context, { kind: "close_room", room: room.name, ...choice });
  return null;
}

export function silence(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const [, person = "", minutes = "", why = ""] = /^(\S+)\s+(\S+)\s*([^]*)$/.exec(argument) ?? [];
  if (/^\d+$/.test(minutes)) return mutePerson(context, room, person, Number(minutes), why);
  return warningNote("For how many minutes? /silence NAME MINUTES; 0 ends it");
}

export function unmute(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  if (wordsOf(argument).length !== 1) return warningNote("Who may write again? /unmute NAME");
  return mutePerson(context, room, argument, 0, "");
}

/**
 * Mutes a person, or unmutes them if `minutes` is 0. In a private room that the user manages, the command affects only
 * that room. Anywhere else, it affects all rooms.
 */
function mutePerson(context: UpdateContext, room: Room, typed: string, minutes: number, why: string): null {
  const name = typed.replace(/^@/, "");
  const place = isManager(context.state, room) ? { room: room.name } : {};
  resolveUser(context, name, (user, context) =>
    requestAnswer(context, { type: "mute", user, minutes, why, ...place }, (answer, context) => {
      if (answer.type === "error") return context.showToast(answer.message, "warn");
      const where = "room" in place ? ` in ${room.name}` : "";
      context.showToast(
        minutes === 0
          ? `${name} can write again${where}.`
          : `${name} can read, but not write${where}, until ${momentText(context.now + minutes * 60_000, context.now)}.`,
      );
    }),
  );
  return null;
}

export function renamePerson(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  if (isRoom(context.state, wordsOf(argument)[0])) return changeRoom(context, room, `rename ${argument}`);
  const [oldName, name, former, ...rest] = wordsOf(argument).map((word) => word.replace(/^@/, ""));
  if (!oldName || !name || rest.length > 0)
    return warningNote(
      "Who gets which name? /rename NAME NEWNAME keep|free. For this room: /room rename NEW",
    );
  if (former !== "keep" && former !== "free")
    return warningNote(
      `Does the name ${oldName} stay theirs? Add keep: for 90 days it still reaches them and signs in. Or add free: anybody can take it.`,
    );
  resolveUser(context, oldName, (user, context) =>
    renameMember(context, { user, name, keepsFormer: former === "keep" }, (answer, context) => {
      if (answer.type === "error") context.showToast(answer.message, "warn");
      else context.showToast(`${oldName} is named ${name} now.`);
    }),
  );
  return null;
}
