/** The slash commands for conversations, for bringing people into a room, and for the user's profile. */
import { splitTime } from "../../text/times";
import { momentText } from "../../text/time";
import { statusEnd } from "../people/status";
import { joinRoom } from "../rooms/joining";
import { nearestPlace } from "../rooms/typedNames";
import { beginChange, externalTerms } from "./administrationCommands";
import type { ClientFrame } from "../../protocol/frames";
import { changeDraft } from "../messages/composer";
import { goToNewest } from "../messages/history";
import { addToOutbox } from "../messages/outbox";
import {
  composerRoom,
  draftKey,
  findRoom,
  isConversation,
  isPrivate,
  type ComposerNote,
  type Room,
  type State,
} from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { setOverlay } from "../panels/ui";
import { requestAnswer } from "../people/accountRequests";
import { hasName, knownPeople } from "../people/knownPeople";
import { isAdministrator } from "../people/personActions";
import { addMembers } from "../people/roomMembers";
import { addConversation } from "../rooms/conversations";
import { openRoom } from "../rooms/rooms";
import { onDirectoryChanged, setPicture } from "../session/directory";
import { infoNote, roomNamed, warningNote, wordsOf } from "./commandParts";
import { takeReusedNameWarning } from "./reusedNames";
import { addPeople } from "./roomCommands";
import { showFailure } from "../model/failures";
import { NO_CONNECTION } from "../model/noAnswer";

/** Runs `/msg NAME [TEXT]`, or `/msg NAME,NAME [TEXT]`. */
export function message(
  context: UpdateContext,
  room: Room,
  argument: string,
  nonce: string,
): ComposerNote | null {
  const { state } = context;
  const [, list = "", text = ""] = /^((?:[^\s,]*,\s*)*\S*)\s*([^]*)$/.exec(argument) ?? [];
  if (/^[#&]/.test(list)) return messageToRoom(context, roomNamed(list), text, nonce);
  const typed = wordsOf(list).map((name) => name.replace(/^@/, ""));
  const names = typed.filter((name) => !state.me || !hasName(state.me, name));
  if (typed.join("") === "") return warningNote("To whom? /msg NAME [TEXT], or /msg NAME,NAME [TEXT]");
  // `/msg ivo, lena is late` may be meant for ivo alone.
  if (/,\s/.test(list) && (text !== "" || names.some((name) => !state.directory.byName(name))))
    return warningNote("Write the names without spaces between them: /msg NAME,NAME [TEXT]");
  const [name = state.me?.name ?? ""] = names;
  const existing = state.rooms.find((one) => one.name.toLowerCase() === `@${name}`.toLowerCase())?.name;
  const known = state.directory.byName(name)?.name;
  const roomName = existing ?? `@${known ?? name}`;
  const warning = text === "" || names.length > 1 ? null : takeReusedNameWarning(state, roomName);
  if (warning) return warning;
  const isChecked = existing !== undefined || known !== undefined;
  if (names.length > 1 || (!isChecked && state.connection.phase === "up")) {
    if (state.connection.phase !== "up") return warningNote(NO_CONNECTION);
    return askForConversation(context, room, names, text, nonce);
  }
  openRoom(context, roomName);
  sendFirst(context, roomName, text, nonce);
  return null;
}

function messageToRoom(
  context: UpdateContext,
  name: string,
  text: string,
  nonce: string,
): ComposerNote | null {
  if (!findRoom(context.state, name)?.joined) return warningNote(`You are not in ${name}.`);
  openRoom(context, name);
  sendFirst(context, name, text, nonce);
  return null;
}

/**
 * Opens the conversation only when the node has found its people. People type on without looking, so the command stays in
 * the composer until then, and after a refusal. Their words become part of it, and are not posted in the shown room.
 */
function askForConversation(
  context: UpdateContext,
  from: Room,
  users: string[],
  text: string,
  nonce: string,
): ComposerNote {
  const held = `/msg ${users.join(",")} `;
  const key = draftKey(from);
  const inThread = from.threadId !== null;
  changeDraft(context, held, inThread);
  requestAnswer(context, { type: "conversation", users }, (answer, context) => {
    const { state } = context;
    const shown = composerRoom(state, inThread);
    const room = shown && draftKey(shown) === key && shown.draft.text.startsWith(held) ? shown : undefined;
    const typed = room?.draft.text.slice(held.length) ?? "";
    if (answer.type === "error") {
      const meant = nearestPlace(state, `@${users.find((name) => !state.directory.byName(name)) ?? ""}`);
      const why = meant ? `${answer.message}. Did you mean ${meant}?` : answer.message;
      if (!room) return context.showToast(text === "" ? why : `${why}\nNot sent: ${text}`, "warn");
      changeDraft(context, held + (text === "" ? typed : `${text} ${typed}`), inThread);
      room.note = warningNote(why);
      return;
    }
    const conversation = addConversation(state, answer);
    if (room) {
      changeDraft(context, "", inThread);
      openRoom(context, answer.room);
      if (typed !== "") changeDraft(context, conversation.draft.text + typed);
    } else if (!conversation.joined) joinRoom(context, conversation);
    sendFirst(context, answer.room, text, nonce);
  });
  return { ...infoNote("Opening the conversation…"), keepsCommand: true };
}

function sendFirst(context: UpdateContext, name: string, text: string, nonce: string): void {
  const room = findRoom(context.state, name);
  if (!room || text === "") return;
  goToNewest(context, room);
  addToOutbox(context, name, nonce, { kind: "send", text, replyTo: null });
}

/** Brings people into the room. With rooms or nothing instead of people, creates an invitation to the chat. */
export function invite(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const { state } = context;
  const words = wordsOf(argument);
  const at = words.findIndex((word) => /^(--)?external$/.test(word));
  if (at === 0 && !isConversation(room)) words.unshift(room.name);
  if (at >= 0) {
    const { add: rooms, until } = externalTerms(words);
    return beginChange(context, "Invite an external member", { action: "invite_external", rooms, until });
  }
  const isRoom = (word: string) => namesRoom(state, word);
  // Only the node can tell whether an unknown word is a person's name, so it counts as one.
  const person = words.find((word) => !isRoom(word));
  if (person !== undefined && words.some(isRoom))
    return warningNote(`${person} is not a room: /invite takes either people or rooms.`);
  if (person !== undefined) return add(context, room, argument);
  if (!isAdministrator(state.rank))
    return warningNote(
      "Only administrators can invite new people. /invite @NAME brings somebody into this room.",
    );
  return beginChange(context, "Invite somebody", { action: "invite", rooms: words.map(roomNamed) });
}

/** A word without a sign means the room, also if a person has that name. */
function namesRoom({ rooms, otherRooms }: State, word: string): boolean {
  if (/^[#&@]/.test(word)) return !word.startsWith("@");
  return [...rooms, ...otherRooms].some(({ name }) => name === roomNamed(word));
}

/** Adds people to a room. A conversation's people are fixed, so there it begins a new conversation. */
export function add(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const names = wordsOf(argument).map((name) => name.replace(/^@/, ""));
  if (isConversation(room))
    setOverlay(context, { kind: "conversation", names: [...room.people.map(({ name }) => name), ...names] });
  else if (isPrivate(room.name)) return addPeople(context, room, argument);
  else if (names.length === 0) setOverlay(context, { kind: "add_people", room: room.name });
  else
    addMembers(
      context,
      room.name,
      names.map((name) => ({ name, uid: null })),
    );
  return null;
}

export function whois(context: UpdateContext, _room: Room, typed: string): ComposerNote | null {
  const { state } = context;
  if (typed === "") return warningNote("Who? /whois NAME");
  const person = [...state.directory, ...knownPeople(state)].find((one) => hasName(one, typed));
  if (!person?.uid) return warningNote(`Nobody is named ${typed}.`);
  setOverlay(context, { kind: "person", name: person.name, uid: person.uid });
  return null;
}

export function picture(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  if (!context.state.isMember) return warningNote("That needs an account. /password sets a password.");
  if (argument === "off") setPicture(context);
  else if (argument === "") setOverlay(context, { kind: "picture" });
  else return warningNote("/picture lets you choose an image, and /picture off removes it.");
  return null;
}

export function showSettings(context: UpdateContext): null {
  setOverlay(context, { kind: "settings" });
  return null;
}

export function setFullName(context: UpdateContext, _room: Room, text: string): ComposerNote | null {
  return setProfile(context, "full_name", "full name", text);
}

export function setStatus(context: UpdateContext, _room: Room, text: string): ComposerNote | null {
  const timed = /^(?:--|—)for\b\s*([^]*)/.exec(text)?.[1];
  if (/\s--for(\s|$)/.test(text)) return warningNote("--for comes first: /status --for 1h at lunch");
  if (timed === undefined) return setProfile(context, "status", "status", text);
  const parsed = splitTime(timed, context.now);
  if (!parsed?.text) return warningNote("For how long, and what? /status --for 1h at lunch");
  return setProfile(context, "status", "status", parsed.text, parsed.at);
}

/** Without a text, shows the value; `-` removes it. */
function setProfile(
  context: UpdateContext,
  field: "full_name" | "status",
  what: string,
  typed: string,
  until?: number,
): ComposerNote | null {
  const { me, directory } = context.state;
  if (typed === "") {
    const value = directory.byName(me?.name ?? "")?.[field];
    return infoNote(value ? `Your ${what} is: ${value}\n"-" removes it.` : `You have no ${what}.`);
  }
  const text = typed === "-" ? "" : typed;
  const frame: ClientFrame = { type: "profile", [field]: text, ...statusEnd(context.state, until) };
  requestAnswer(context, frame, (answer, context) => {
    if (answer.type === "error") showFailure(context, answer.message);
    if (answer.type !== "directory") return;
    onDirectoryChanged(context, answer);
    const end = until ? ` (until ${momentText(until, context.now)})` : "";
    context.showToast(text === "" ? `You have no ${what} now.` : `Your ${what} is: ${text}${end}`);
  });
  return null;
}
