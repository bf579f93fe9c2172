/** The slash commands that need only a few lines: joining and leaving, muting, the topic, and the user's own account. */
import { goToRoom } from "../rooms/typedNames";
import { beginChange } from "./administrationCommands";
import { ignoredName } from "../attention/ignoring";
import { goToNewest } from "../messages/history";
import { addToOutbox } from "../messages/outbox";
import { findRoom, isConversation, isDirect, titleOf, type ComposerNote, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { setTheme } from "../panels/settings";
import { setOverlay } from "../panels/ui";
import { requestAnswer, requestWithToast } from "../people/accountRequests";
import { roomPeople } from "../people/roomMembers";
import { markAsRead } from "../rooms/catchingUp";
import { toggleFavourite, toggleIgnore, toggleMute } from "../rooms/muting";
import { requestRoomRemoval } from "../rooms/roomRemoval";
import { leaveRoom } from "../rooms/rooms";
import { setTopic } from "../rooms/topic";
import { infoNote, roomNamed, warningNote, type RunCommand } from "./commandParts";
import { takeReusedNameWarning } from "./reusedNames";
import { silence } from "./roomCommands";
import { showFailure } from "../model/failures";
import { NO_CONNECTION } from "../model/noAnswer";

export function join(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  if (/^#?$/.test(argument)) return warningNote("Which room? /join ROOM");
  goToRoom(context, argument);
  return null;
}

export function leave(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const name = argument === "" ? room.name : roomNamed(argument);
  if (!findRoom(context.state, name)?.joined) return warningNote(`You are not in ${name}.`);
  leaveRoom(context, name);
  return null;
}

/** Sends `/me waves` as `*waves*`, which others see in italics. */
export function sendAction(
  context: UpdateContext,
  room: Room,
  argument: string,
  nonce: string,
): ComposerNote | null {
  if (argument === "") return warningNote("Add a text: /me TEXT");
  const warning = takeReusedNameWarning(context.state, room.name);
  if (warning) return warning;
  // The web app would render `*.log*` literally, as a file pattern, and not in italics. So texts like `.log` are
  // wrapped in underscores, which also mean italics.
  const mark = /\*|^[/.]|[/$]$/.test(argument) ? "_" : "*";
  goToNewest(context, room);
  const replyTo = room.threadId;
  const broadcast = room.draft.isBroadcast && { isBroadcast: true };
  addToOutbox(context, room.name, nonce, {
    kind: "send",
    text: `${mark}${argument}${mark}`,
    replyTo,
    ...broadcast,
  });
  return null;
}

export function listPeople(context: UpdateContext, room: Room): ComposerNote | null {
  if (isDirect(room.name)) return warningNote("This is between the two of you.");
  const people = roomPeople(context.state, room).map(({ name, uid, presence }) => ({
    name: context.state.directory.markedName(name, uid),
    presence,
  }));
  const online = people.filter(({ presence }) => presence !== "offline");
  const names = online.map(({ name, presence }) => (presence === "away" ? `${name} (away)` : name));
  const unlisted = room.total - names.length;
  if (unlisted > 0) names.push(`${unlisted} more`);
  const absent = people.slice(online.length).map(({ name }) => name);
  const others =
    absent.length > 0 ? `. Offline: ${room.lacksMembers ? "many more members" : absent.join(", ")}` : "";
  return infoNote(`In ${titleOf(room)}: ${names.join(", ")}${others}`);
}

export function mute(context: UpdateContext, commandRoom: Room, argument: string): ComposerNote | null {
  // `/mute NAME MINUTES` can only mean a person.
  if (/\s/.test(argument)) return silence(context, commandRoom, argument);
  const name = roomNamed(argument);
  const room = argument === "" ? commandRoom : findRoom(context.state, name);
  if (!room?.joined) return warningNote(`You are not in ${name}.`);
  if (isConversation(room))
    return warningNote("A direct conversation cannot be muted. /ignore NAME hides a person's messages.");
  return infoNote(toggleMute(context, room));
}

export function favourite(context: UpdateContext, commandRoom: Room, argument: string): ComposerNote {
  const room = argument === "" ? commandRoom : findRoom(context.state, roomNamed(argument));
  return room?.joined ? infoNote(toggleFavourite(context, room)) : warningNote(`You are not in ${argument}.`);
}

export function read(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const name = argument === "" ? room.name : roomNamed(argument);
  if (!findRoom(context.state, name)) return warningNote(`You are not in ${name}.`);
  markAsRead(context, name);
  return null;
}

export function search(context: UpdateContext, _room: Room, query: string): null {
  setOverlay(context, { kind: "search", query });
  return null;
}

export function theme(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const name = argument === "terminal" ? "system" : argument;
  if (name === "")
    return infoNote(`The theme is ${context.state.theme}. /theme dark, light or system changes it.`);
  if (name !== "dark" && name !== "light" && name !== "system")
    return warningNote("/theme dark, light or system");
  setTheme(context, name);
  return null;
}

export function whoami({ state: { me, rank = "guest", connection } }: UpdateContext): ComposerNote {
  return infoNote(
    `You are ${me?.name} (${rank}), ${connection.phase === "up" ? `at the node ${connection.node}` : "offline"}.`,
  );
}

export function code(context: UpdateContext, _room: Room, code: string): null {
  setOverlay(context, code === "" ? { kind: "device" } : { kind: "code", code });
  return null;
}

export function remove(context: UpdateContext, commandRoom: Room, argument: string): ComposerNote | null {
  const name = argument === "" ? commandRoom.name : roomNamed(argument);
  if (isDirect(name)) return warningNote("A direct conversation cannot be removed. /leave closes it.");
  const problem = requestRoomRemoval(context, name);
  return problem === null ? null : warningNote(problem);
}

export function ignore(context: UpdateContext, commandRoom: Room, argument: string): ComposerNote | null {
  const name = argument.replace(/^@/, "");
  const ignored = context.state.lists.ignored.map((entry) => ignoredName(context.state, entry));
  if (name === "")
    return infoNote(
      ignored.length === 0
        ? "Nobody is ignored. /ignore NAME hides a person's messages."
        : `Ignored: ${ignored.join(", ")}. /ignore NAME shows a person again.`,
    );
  if (isOwnName(context, name)) return warningNote("That is you.");
  const text = toggleIgnore(context, name);
  if (context.state.current === commandRoom.name) return infoNote(text);
  // Ignoring a person closes the conversation with them. If the user has typed the command in that conversation, its
  // composer is gone, so a toast shows the output.
  context.showToast(text);
  return null;
}

export function topic(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  if (isConversation(room)) return warningNote("A direct conversation has no topic.");
  if (argument === "") return infoNote(room.topic === "" ? "There is no topic." : `Topic: ${room.topic}`);
  if (context.state.connection.phase !== "up") return warningNote(NO_CONNECTION);
  setTopic(context, argument === "-" ? "" : argument);
  return null;
}

/** Opens the dialog for a new password. `/password undo` restores the password that another device has replaced. */
export function openPasswordDialog(
  context: UpdateContext,
  room: Room,
  argument: string,
): ComposerNote | null {
  if (argument !== "" && argument !== "undo") {
    // The words may be a password, and only the dialog masks it.
    room.draft.text = "/password";
    return warningNote("Your password is unchanged. Press Enter, and type the new one in the dialog.");
  }
  if (argument === "") setOverlay(context, { kind: "password" });
  else
    requestWithToast(
      context,
      { type: "password", undo: true },
      "Your old password works again, and the device that replaced it is signed out.",
    );
  return null;
}

export function changeName(context: UpdateContext, _room: Room, name: string): null {
  if (name === "") setOverlay(context, { kind: "name" });
  else
    requestAnswer(context, { type: "nick", name }, (answer, context) => {
      if (answer.type === "error") showFailure(context, answer.message);
    });
  return null;
}

export function showHelp(context: UpdateContext, _room: Room, words: string): null {
  setOverlay(context, { kind: "commands", ...(words !== "" && { query: words }) });
  return null;
}

/** Returns a command that only opens a dialog. */
export function opensDialog(kind: "devices" | "switcher" | "former_user" | "sign_out"): RunCommand {
  return (context) => {
    setOverlay(context, { kind });
    return null;
  };
}

export function openHookDialog(context: UpdateContext, room: Room, name: string): ComposerNote | null {
  if (!/^\S+$/.test(name)) return warningNote("Give the webhook a name: /hook NAME");
  if (isConversation(room)) return warningNote("A webhook posts to a room: /join ROOM first.");
  return beginChange(context, "Webhook", { action: "create_app", name, rooms: [room.name], kind: "webhook" });
}

/** Returns a command that takes no argument and shows no note. */
export function does(act: (context: UpdateContext, room: Room) => void): RunCommand {
  return (context, room) => {
    act(context, room);
    return null;
  };
}

function isOwnName(context: UpdateContext, name: string): boolean {
  return context.state.me?.name.toLowerCase() === name.toLowerCase();
}
