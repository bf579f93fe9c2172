/**
 * Slash commands. A line that begins with one slash is never sent as a message: the command runs, or the composer keeps
 * the line and shows the problem. A doubled slash is an escape: `//help` sends the message `/help`.
 */
import { requestAnswer } from "../people/accountRequests";
import {
  ban,
  changeAccess,
  changeRank,
  openAppDialog,
  resetPassword,
  setUpTeam,
  showAudit,
  showHealth,
  showPeople,
  unban,
} from "./administrationCommands";
import { clearDraft, messageTextOf, sendTyping, submitDraft, threadReplyTarget } from "../messages/composer";
import { goToNewest } from "../messages/history";
import { infoNote, roomNamed, warningNote } from "./commandParts";
import { addToOutbox } from "../messages/outbox";
import { toggleIgnore, toggleMute } from "../rooms/muting";
import { doNotDisturb, notify, quiet } from "./notifyCommands";
import { erase } from "./erase";
import { retain } from "./retention";
import { takeReusedNameWarning } from "./reusedNames";
import { requestRoomRemoval } from "../rooms/roomRemoval";
import { closeRoom, createRoom, expel, makePrivate, renamePerson, silence, unmute } from "./roomCommands";
import { secondFactor, signOutDevices } from "./securityCommands";
import { leaveRoom, openRoom } from "../rooms/rooms";
import {
  composerRoom,
  currentRoom,
  findRoom,
  isConversation,
  isDirect,
  titleOf,
  type ComposerNote,
  type Room,
} from "../model/state";
import { setTopic } from "../rooms/topic";
import { setOverlay, setPanel } from "../panels/ui";
import type { UpdateContext } from "../model/updateContext";
import { ignoredName } from "../attention/ignoring";
import { roomPeople } from "../people/roomMembers";
import { markAsRead, openNextUnread } from "../rooms/catchingUp";
import { link, openLink, pin, replies, thread, unpin, unread } from "./messageCommands";
import { add, invite, message, setFullName, setStatus, showSettings, whois } from "./teamCommands";

interface Command {
  /** The names that the user can type after the slash. `/help` shows the first. */
  names: string[];
  arguments: string;
  help: string;
  run: (context: UpdateContext, room: Room, argument: string, nonce: string) => ComposerNote | null;
}

export const COMMAND_GROUPS: { title: string; commands: Command[] }[] = [
  {
    title: "Rooms and people",
    commands: [
      {
        names: ["msg", "query", "m"],
        arguments: "NAME[,NAME…] [TEXT]",
        help: "talk to one person, or to several",
        run: message,
      },
      {
        names: ["join", "j"],
        arguments: "ROOM",
        help: "enter a room, or create one with this name",
        run: join,
      },
      {
        names: ["leave", "part"],
        arguments: "[ROOM]",
        help: "leave a room, or close a conversation",
        run: leave,
      },
      {
        names: ["invite"],
        arguments: "[NAMES]",
        help: "bring people into this room; without names, invite somebody new to the chat",
        run: invite,
      },
      { names: ["add"], arguments: "NAMES", help: "add people to this room", run: add },
      { names: ["create"], arguments: "&ROOM [NAMES]", help: "create a private room", run: createRoom },
      { names: ["who", "names"], arguments: "", help: "who is in the room", run: listPeople },
      { names: ["whois"], arguments: "NAME", help: "a person's full name, status and presence", run: whois },
      {
        names: ["topic"],
        arguments: "[TEXT]",
        help: "show or set the room's topic; - clears it",
        run: topic,
      },
      {
        names: ["mute"],
        arguments: "[ROOM]",
        help: "count only mentions in a room; again, everything",
        run: mute,
      },
      {
        names: ["ignore"],
        arguments: "[NAME]",
        help: "hide a person's messages; again, show them",
        run: ignore,
      },
      { names: ["remove"], arguments: "[ROOM]", help: "remove an empty room", run: remove },
    ],
  },
  {
    title: "Catching up",
    commands: [
      {
        names: ["mentions"],
        arguments: "",
        help: "mentions and replies in all rooms",
        run: does((context) => setPanel(context, "mentions")),
      },
      {
        names: ["next"],
        arguments: "",
        help: "go to the next unread room, mentions first",
        run: does(openNextUnread),
      },
      {
        names: ["read"],
        arguments: "",
        help: "mark this room as read",
        run: does((context, room) => markAsRead(context, room.name)),
      },
      {
        names: ["readall"],
        arguments: "",
        help: "mark all rooms as read",
        run: does((context) => markAsRead(context)),
      },
      { names: ["unread"], arguments: "", help: "mark the newest message as unread", run: unread },
    ],
  },
  {
    title: "Messages",
    commands: [
      { names: ["thread"], arguments: "", help: "open the newest message's thread", run: thread },
      {
        names: ["replies"],
        arguments: "fold|show",
        help: "show replies only in their threads, or in the room too",
        run: replies,
      },
      { names: ["pin"], arguments: "", help: "pin the newest message", run: pin },
      { names: ["unpin"], arguments: "", help: "unpin the newest pinned message", run: unpin },
      {
        names: ["pins"],
        arguments: "",
        help: "this room's pinned messages",
        run: does((context) => setPanel(context, "pins")),
      },
      {
        names: ["files"],
        arguments: "",
        help: "this room's files",
        run: does((context) => setPanel(context, "files")),
      },
      { names: ["link"], arguments: "", help: "copy the link to the newest message", run: link },
      { names: ["open"], arguments: "LINK", help: "go to the message of a link", run: openLink },
      { names: ["me"], arguments: "TEXT", help: "say what you are doing, in italics", run: sendAction },
    ],
  },
  {
    title: "Your account",
    commands: [
      {
        names: ["settings"],
        arguments: "",
        help: "theme, sound, notifications and your profile",
        run: showSettings,
      },
      { names: ["status"], arguments: "[TEXT]", help: "set or remove your status", run: setStatus },
      { names: ["fullname"], arguments: "[TEXT]", help: "set or remove your full name", run: setFullName },
      {
        names: ["notify"],
        arguments: "[all|mentions|none]",
        help: "show your notification settings, or set what notifies you in this room",
        run: notify,
      },
      {
        names: ["dnd"],
        arguments: "[1h|off]",
        help: "do not disturb: pause notifications on all your devices",
        run: doNotDisturb,
      },
      {
        names: ["quiet"],
        arguments: "[22:00-07:00|off]",
        help: "daily hours without notifications",
        run: quiet,
      },
      { names: ["nick"], arguments: "[NAME]", help: "take another name", run: changeName },
      { names: ["password"], arguments: "", help: "set or change your password", run: openPasswordDialog },
      { names: ["code"], arguments: "", help: "sign in another device", run: opensDialog("device") },
      {
        names: ["devices"],
        arguments: "",
        help: "where you are signed in, if you have a password",
        run: opensDialog("devices"),
      },
      {
        names: ["signout"],
        arguments: "[all]",
        help: "sign out other devices; all secures your account after somebody has used it",
        run: signOutDevices,
      },
      {
        names: ["2fa"],
        arguments: "[on|off|who]",
        help: "two-factor authentication; an owner can make it required or optional",
        run: secondFactor,
      },
      { names: ["help", "h", "?"], arguments: "", help: "these commands", run: opensDialog("commands") },
    ],
  },
  {
    title: "Apps and webhooks",
    commands: [
      {
        names: ["app"],
        arguments: "[NAME ROOMS]",
        help: "a token with which an app sends to these rooms; /app NAME off ends it",
        run: openAppDialog,
      },
      {
        names: ["hook"],
        arguments: "NAME",
        help: "a webhook: an address with which other tools post to this room",
        run: openHookDialog,
      },
    ],
  },
  {
    title: "Moderation",
    commands: [
      { names: ["expel"], arguments: "NAME", help: "take somebody out of a private room", run: expel },
      {
        names: ["silence"],
        arguments: "NAME MINUTES [WHY]",
        help: "let somebody read but not write, as an administrator or moderator; 0 ends it",
        run: silence,
      },
      {
        names: ["private"],
        arguments: "[NAMES]",
        help: "make this open room private for these people, as an administrator",
        run: makePrivate,
      },
      {
        names: ["retain"],
        arguments: "[DAYS|forever]",
        help: "show or set how long the room keeps messages; add everywhere for the whole chat",
        run: retain,
      },
      {
        names: ["rename"],
        arguments: "NAME NEW keep|free",
        help: "give somebody another name, and keep or free the former one, as an administrator",
        run: renamePerson,
      },
      {
        names: ["team"],
        arguments: "",
        help: "the team's name, rooms and invitation link, as an administrator",
        run: setUpTeam,
      },
      {
        names: ["people"],
        arguments: "",
        help: "everybody in the chat, as an administrator",
        run: showPeople,
      },
      {
        names: ["ban"],
        arguments: "NAME [REASON]",
        help: "remove somebody from the chat, as an administrator",
        run: ban,
      },
      { names: ["unban"], arguments: "NAME", help: "let somebody in again, as an administrator", run: unban },
      {
        names: ["erase"],
        arguments: "NAME",
        help: "remove somebody and erase all that they wrote, as an owner",
        run: erase,
      },
      {
        names: ["reset"],
        arguments: "NAME",
        help: "a link with which somebody chooses a new password, as an administrator",
        run: resetPassword,
      },
      {
        names: ["rank"],
        arguments: "NAME RANK",
        help: "make somebody administrator, or member again, as an owner",
        run: changeRank,
      },
      {
        names: ["access"],
        arguments: "[open|closed]",
        help: "let everybody in, or make the chat invite-only, as an owner",
        run: changeAccess,
      },
      {
        names: ["audit"],
        arguments: "",
        help: "the audit log, as an administrator or moderator",
        run: showAudit,
      },
      {
        names: ["health"],
        arguments: "",
        help: "the chat's alarms, nodes and bridges, as an administrator",
        run: showHealth,
      },
    ],
  },
];

export const COMMANDS = COMMAND_GROUPS.flatMap((group) => group.commands);

/**
 * Commands that work but are missing from `/help`. `/help` lists only the command names that the page shares with the
 * terminal client, and the terminal client names these commands differently. For the same reason, `/help` omits
 * `/mute NAME MINUTES`, which the function `mute` handles.
 */
const UNLISTED_COMMANDS: Pick<Command, "names" | "run">[] = [
  { names: ["unmute"], run: unmute },
  { names: ["close"], run: closeRoom },
];

/** Submits what the user has typed in the composer of the room or the thread: an edit, a slash command or a message. */
export function submitComposer(context: UpdateContext, nonce: string, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  if (!room || !context.state.me) return;
  if (room.draft.editing !== null) return submitDraft(context, nonce, inThread);
  if (messageTextOf(room.draft.text) === null) return runDraftCommand(context, room, nonce);
  const warning = takeReusedNameWarning(context.state, room.name);
  if (warning) room.note = warning;
  else submitDraft(context, nonce, inThread);
}

function runDraftCommand(context: UpdateContext, room: Room, nonce: string): void {
  // In a thread, only the commands about a message mean the thread. All others mean its room.
  const isAboutMessage = /^\/(pin|unpin|link|unread|me)\b/i.test(room.draft.text);
  const target = isAboutMessage ? room : (currentRoom(context.state) ?? room);
  room.note = runCommand(context, target, room.draft.text, nonce);
  // A command that failed stays in the composer, so that the user can correct it.
  if (room.note?.tone === "warn") return;
  sendTyping(context, room, false);
  clearDraft(context, room);
}

/** Runs a command line and returns the note to show to the user, if any. */
function runCommand(context: UpdateContext, room: Room, line: string, nonce: string): ComposerNote | null {
  const [, commandName = "", argument = ""] = /^\/(\S*)\s*([^]*)$/.exec(line) ?? [];
  const command = [...COMMANDS, ...UNLISTED_COMMANDS].find(({ names }) =>
    names.includes(commandName.toLowerCase()),
  );
  if (command) return command.run(context, room, argument.trim(), nonce);
  return warningNote(
    `Not sent: there is no command /${commandName}. /help lists them; // begins a text with a slash.`,
  );
}

function join(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  if (/^#?$/.test(argument)) return warningNote("Which room? /join ROOM");
  if (/\s/.test(argument)) return warningNote("A room's name is one word: /join ROOM");
  if (isOwnName(context, argument.replace(/^@/, "")) && isDirect(argument))
    return warningNote("That is you.");
  openRoom(context, argument);
  return null;
}

function leave(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const name = argument === "" ? room.name : roomNamed(argument);
  if (!findRoom(context.state, name)?.joined) return warningNote(`You are not in ${name}.`);
  leaveRoom(context, name);
  return null;
}

/** Sends `/me waves` as `*waves*`, which others see in italics. */
function sendAction(
  context: UpdateContext,
  room: Room,
  argument: string,
  nonce: string,
): ComposerNote | null {
  if (argument === "") return warningNote("What do you do? /me TEXT");
  const warning = takeReusedNameWarning(context.state, room.name);
  if (warning) return warning;
  // The page would render `*.log*` literally, as a file pattern, and not in italics. So texts like `.log` are wrapped
  // in underscores, which also mean italics.
  const mark = /\*|^[/.]|[/$]$/.test(argument) ? "_" : "*";
  if (room.threadId === null) goToNewest(context, room);
  const replyTo = threadReplyTarget(context.state, room);
  addToOutbox(context, room.name, nonce, { kind: "send", text: `${mark}${argument}${mark}`, replyTo });
  return null;
}

function listPeople(context: UpdateContext, room: Room): ComposerNote | null {
  if (isDirect(room.name)) return warningNote("This is between the two of you.");
  const people = roomPeople(context.state, room);
  const online = people.filter(({ presence }) => presence !== "offline");
  const names = online.map(({ name, presence }) => (presence === "away" ? `${name} (away)` : name));
  const unlisted = room.total - names.length;
  if (unlisted > 0) names.push(`${unlisted} more`);
  const absent = people.slice(online.length).map(({ name }) => name);
  const others = absent.length > 0 ? `. Offline: ${absent.join(", ")}` : "";
  return infoNote(`In ${titleOf(room)}: ${names.join(", ")}${others}`);
}

function mute(context: UpdateContext, commandRoom: Room, argument: string): ComposerNote | null {
  if (/\s/.test(argument)) return silence(context, commandRoom, argument);
  const name = roomNamed(argument);
  const room = argument === "" ? commandRoom : findRoom(context.state, name);
  if (!room?.joined) return warningNote(`You are not in ${name}.`);
  if (isConversation(room))
    return warningNote("A direct conversation cannot be muted. /ignore NAME hides a person's messages.");
  return infoNote(toggleMute(context, room));
}

function remove(context: UpdateContext, commandRoom: Room, argument: string): ComposerNote | null {
  const name = argument === "" ? commandRoom.name : roomNamed(argument);
  if (isDirect(name)) return warningNote("A direct conversation cannot be removed. /leave closes it.");
  const problem = requestRoomRemoval(context, name);
  return problem === null ? null : warningNote(problem);
}

function ignore(context: UpdateContext, commandRoom: Room, argument: string): ComposerNote | null {
  const name = argument.replace(/^@/, "");
  const ignored = context.state.lists.ignored.map((entry) => ignoredName(context.state, entry));
  if (name === "")
    return infoNote(
      ignored.length === 0
        ? "Nobody is ignored. /ignore NAME hides a person's messages."
        : `Ignored: ${ignored.join(", ")}. /ignore NAME ends it.`,
    );
  if (/\s/.test(name)) return warningNote("A name is one word: /ignore NAME");
  if (isOwnName(context, name)) return warningNote("That is you.");
  const text = toggleIgnore(context, name);
  if (context.state.current === commandRoom.name) return infoNote(text);
  // Ignoring a person closes the conversation with them. If the user has typed the command in that conversation, its
  // composer is gone, so a toast shows the output.
  context.showToast(text);
  return null;
}

function topic(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  if (isConversation(room)) return warningNote("A direct conversation has no topic.");
  if (argument === "") return infoNote(room.topic === "" ? "There is no topic." : `Topic: ${room.topic}`);
  if (context.state.connection.phase !== "up") return warningNote("There is no connection at the moment.");
  setTopic(context, argument === "-" ? "" : argument);
  return null;
}

/**
 * Opens the dialog for a new password. A password typed after the command is ignored, because only the dialog masks the
 * input. `/password undo` opens the list of devices instead; there, the user can undo a password reset that was made
 * from another device.
 */
function openPasswordDialog(context: UpdateContext, _room: Room, argument: string): null {
  setOverlay(context, { kind: argument === "undo" ? "devices" : "password" });
  return null;
}

function changeName(context: UpdateContext, _room: Room, name: string): null {
  if (name === "") setOverlay(context, { kind: "name" });
  else
    requestAnswer(context, { type: "nick", name }, (answer, context) => {
      if (answer.type === "error") context.showToast(answer.message, "warn");
    });
  return null;
}

/** Returns a command that only opens a dialog. */
function opensDialog(kind: "device" | "devices" | "commands"): Command["run"] {
  return (context) => {
    setOverlay(context, { kind });
    return null;
  };
}

function openHookDialog(context: UpdateContext, room: Room, name: string): ComposerNote | null {
  if (!/^\S+$/.test(name)) return warningNote("Under which name does it post? /hook NAME");
  if (isConversation(room)) return warningNote("A webhook posts to a room: /join ROOM first.");
  setOverlay(context, { kind: "hook", name, room: room.name });
  return null;
}

/** Returns a command that takes no argument and shows no note. */
function does(act: (context: UpdateContext, room: Room) => void): Command["run"] {
  return (context, room) => {
    act(context, room);
    return null;
  };
}

function isOwnName(context: UpdateContext, name: string): boolean {
  return context.state.me?.name.toLowerCase() === name.toLowerCase();
}
