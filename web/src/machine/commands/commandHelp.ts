/**
 * The description of each command, for `/help` and the completion. The web app loads these texts when it first needs
 * them.
 */
import { COMMANDS } from "./commandTable";

type CommandHelp = [name: string, args: string, does: string];

export const COMMAND_GROUPS: { title: string; commands: CommandHelp[] }[] = [
  {
    title: "Rooms and people",
    commands: [
      ["msg", "NAME[,NAME…] [TEXT]", "send a direct message to one person or several"],
      ["join", "ROOM", "join a room (channel), or create it"],
      ["leave", "[ROOM]", "leave a room, or close a conversation"],
      ["rooms", "", "all rooms (channels)"],
      [
        "invite",
        "[NAME…]",
        "bring people into this room; without names, invite somebody new; ROOM… external [until DATE] for an outsider",
      ],
      ["add", "NAME…", "add people to this room"],
      ["create", "&ROOM [NAME…]", "create a private room"],
      ["who", "", "who is in the room"],
      ["whois", "NAME", "show a person's profile"],
      [
        "group",
        "[NAME [PERSON…|off]]",
        "list the groups such as @oncall, or create or delete one as an administrator",
      ],
      ["topic", "[TEXT]", "show or set the room's topic; - clears it"],
      ["favourite", "[ROOM]", "add a room to your favourites, or remove it"],
      ["mute", "[ROOM]", "mute or unmute a room; a muted room counts only mentions"],
      ["ignore", "[NAME]", "hide a person's messages, or show them again"],
      [
        "room",
        "rename NEW|archive|unarchive|archived",
        "rename or archive this room (channel), bring it back, or list the archived rooms",
      ],
      ["remove", "[ROOM]", "remove an empty room"],
    ],
  },
  {
    title: "Catching up",
    commands: [
      ["mentions", "", "mentions and replies in all rooms"],
      ["threads", "", "the threads that you follow"],
      ["saved", "", "your saved messages and reminders"],
      ["lost", "[resend|dismiss]", "the messages that a restore from a backup has lost"],
      ["search", "[WORDS]", "search all that you may read"],
      ["next", "", "show the next unread messages, mentions first"],
      ["read", "[ROOM]", "mark a room as read"],
      ["readall", "", "mark all rooms as read"],
      ["unread", "", "mark the newest message as unread"],
    ],
  },
  {
    title: "Messages",
    commands: [
      ["thread", "", "open the newest message's thread"],
      ["follow", "", "follow this thread: each reply notifies you"],
      ["unfollow", "", "stop following this thread"],
      ["reply", "TEXT", "reply to the newest message of somebody else"],
      ["react", "EMOJI", "react to the newest message, or take it back"],
      ["edit", "[TEXT]", "change your last message"],
      ["delete", "[NAME]", "delete your last message, or a person's"],
      ["save", "", "save the newest message for later, or remove it from Saved"],
      [
        "remind",
        "WHEN [TEXT]",
        "remind you of the text, or of the newest message: 30m, in 2 hours, 14:00, tomorrow or monday 09:00",
      ],
      ["also", "[TEXT]", "in a thread: reply, and also send the reply to the room"],
      ["offline", "[on|off|delete]", "store messages on this device for an outage, or delete them"],
      ["replies", "[fold|show]", "show replies only in their threads, or in the room too"],
      ["forward", "ROOM", "forward the newest message with its files to a room, or to @NAME"],
      ["pin", "", "pin the newest message"],
      ["unpin", "", "unpin the newest pinned message"],
      ["pins", "", "this room's pinned messages"],
      ["files", "", "this room's files"],
      ["link", "", "copy the link (URL) to the newest message"],
      ["open", "[LINK]", "go to the message of a link"],
      ["me", "TEXT", "say what you are doing, in italics"],
      ["urgent", "TEXT", "page the mentioned people until one acknowledges"],
      ["ack", "[WORDS|all]", "acknowledge the page that is shown, the one with these words, or all"],
      [
        "resolve",
        "[WORDS]",
        "resolve the page that you have sent or acknowledged, or the one with these words",
      ],
      ["pages", "[WORDS]", "list the open and the acknowledged pages"],
      [
        "oncall",
        "",
        "the on-call schedule, with its rotations and escalations; cover (override, swap) a shift",
      ],
      ["resend", "", "send failed messages again"],
      ["discard", "", "discard failed messages"],
    ],
  },
  {
    title: "Your account",
    commands: [
      ["settings", "", "theme, sound, notifications and your profile"],
      ["status", "[--for WHEN] [TEXT]", "set or remove your status, with --for until that time"],
      ["fullname", "[TEXT]", "set or remove your full name"],
      ["picture", "[off]", "set or remove your profile picture"],
      ["away", "", "mark yourself away"],
      ["back", "", "mark yourself as back"],
      ["theme", "[THEME]", "dark mode, light, or as the system"],
      [
        "notify",
        "[all|mentions|none]",
        "notification settings, or what notifies you in this room; words WORD…: keywords that highlight and notify; ntfy URL, mail ADDRESS: push and pages on your phone; test; also names, urgent and alarms, on or off",
      ],
      ["dnd", "[1h|off]", "do not disturb: pause (snooze) notifications on all your devices"],
      ["quiet", "[HH:MM-HH:MM]", "daily hours without notifications"],
      ["nick", "[NAME]", "change your user name"],
      ["whoami", "", "your name, your node and the connection"],
      ["password", "[undo]", "set or change your password"],
      ["code", "[CODE]", "sign in another device"],
      ["codes", "", "codes and invitations that are valid"],
      ["former", "", "switch back to the guest that you were before /code"],
      ["devices", "", "where you are signed in, if you have a password"],
      ["signout", "[all]", "sign out other devices; all secures your account after somebody has used it"],
      ["logout", "", "sign out here, and delete what this device has stored"],
      ["2fa", "[on|off]", "two-factor authentication; an owner can make it required or optional"],
      ["help", "[WORD]", "these commands, or those with this word"],
    ],
  },
  {
    title: "Apps and webhooks",
    commands: [
      [
        "app",
        "[NAME ROOM…]",
        "a token with which a script sends to these rooms; --read creates a bot, /app NAME off revokes it",
      ],
      ["hook", "NAME", "a webhook: a URL with which other tools post to this room"],
    ],
  },
  {
    title: "Moderation",
    commands: [
      ["expel", "NAME…", "remove somebody from a private room"],
      ["moderator", "NAME…", "make a member a moderator of this private room"],
      [
        "silence",
        "NAME MINUTES [REASON]",
        "let somebody read but not write, as an administrator or moderator; 0 ends it",
      ],
      ["private", "[NAME…]", "make this public room private for these people, as an administrator"],
      [
        "retain",
        "[DAYS|forever]",
        "show or set how long the room keeps messages; add everywhere for the whole chat",
      ],
      [
        "rename",
        "NAME NEWNAME [keep|free]",
        "give somebody another name, and keep or free the old one, as an administrator",
      ],
      ["team", "", "the team's name, rooms and invitation link, as an administrator"],
      [
        "admin",
        "[LIST]",
        "administration: people, invitations, rooms, groups, apps, audit log, team and status",
      ],
      ["people", "[WORDS]", "everybody in the chat, as an administrator"],
      [
        "external",
        "[NAME add|remove ROOM…]",
        "list the external members, or change one, as an administrator; also NAME until DATE, NAME off",
      ],
      ["ban", "NAME [REASON]", "ban (deactivate) somebody, as an administrator"],
      ["unban", "NAME", "let somebody in again, as an administrator"],
      ["erase", "NAME", "ban somebody and erase all their messages, as an owner"],
      ["reset", "NAME", "a link with which somebody chooses a new password, as an administrator"],
      ["role", "NAME ROLE", "make somebody administrator, or member again, as an owner"],
      ["access", "[open|invite-only]", "let everybody in, or make the chat invite-only, as an owner"],
      ["audit", "", "the audit log, as an administrator or moderator"],
      ["trial", "[stop|alert|runbook]", "the steps of the trial: a failover, an alert, and reading offline"],
      ["health", "", "the chat's alarms, nodes and bridges, as an administrator"],
    ],
  },
];

export const COMMAND_HELP = COMMAND_GROUPS.flatMap((group) => group.commands);

/** Returns the groups with only those commands whose names or description have all the words. */
export function findCommands(query: string): typeof COMMAND_GROUPS {
  const words = query.toLowerCase().match(/[^\s/]+/g) ?? [];
  const fits = (help: CommandHelp) => {
    const names = COMMANDS.find(({ names }) => names[0] === help[0])?.names ?? [];
    const text = [...names, ...help].join(" ").toLowerCase();
    return words.every((word) => text.includes(word));
  };
  const groups = COMMAND_GROUPS.map(({ title, commands }) => ({ title, commands: commands.filter(fits) }));
  return groups.filter(({ commands }) => commands.length > 0);
}
