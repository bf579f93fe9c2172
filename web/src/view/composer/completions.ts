/** Finds names that complete what the user types after `/`, `@`, `#`, `&` or `:`. */
import {
  isConversation,
  isDirect,
  isPrivate,
  signedName,
  type Room,
  type State,
} from "../../machine/model/state";
import { COMMANDS } from "../../protocol/generatedCommands";
import { bestMatches, foldText } from "../../text/fuzzy";
import type { Trigger } from "../../text/trigger";
import { isInRoom, roomPeople } from "../../machine/people/roomMembers";

export interface CompletionOption {
  /** The text that the option inserts. */
  text: string;
  name: string;
  /** The arguments of a command. */
  hint?: string;
  fullName?: string | undefined;
  description: string;
  /** The user whose avatar is shown; if null, `symbol` is shown instead. */
  uid: string | null;
  symbol: string;
}

const SHOWN_MAX = 8;

const GROUP_OPTIONS: CompletionOption[] = [
  { text: "@here", name: "here", description: "everybody who is online here", uid: null, symbol: "@" },
  { text: "@room", name: "room", description: "all members of this room", uid: null, symbol: "@" },
];

/** The functions of the emoji module, which the caller loads on demand. */
export type EmojiTable = typeof import("../../text/emoji");

/** The descriptions of the commands, which the caller loads on demand too. */
export type HelpTable = typeof import("../../machine/commands/commandHelp").COMMAND_HELP;

export function findCompletions(
  state: State,
  room: Room,
  trigger: Trigger,
  emoji: EmojiTable | null,
  help: HelpTable = [],
): CompletionOption[] {
  switch (trigger.kind) {
    case "command":
      return completeCommands(trigger.query.toLowerCase(), help);
    case "mention":
      return dropExactMatch(trigger, completePeople(state, room, trigger.query));
    case "room":
      return dropExactMatch(trigger, completeRooms(state, trigger.query));
    case "private_room":
      return dropExactMatch(
        trigger,
        completeRooms(state, trigger.query).filter(({ symbol }) => symbol === "&"),
      );
    case "emoji":
      return emoji === null ? [] : completeEmoji(emoji, trigger);
  }
}

/** Returns an empty list if the only option is exactly what the user has typed, so that Enter sends the message. */
function dropExactMatch(trigger: Trigger, options: CompletionOption[]): CompletionOption[] {
  const [only] = options;
  return options.length === 1 && only?.name.toLowerCase() === trigger.query.toLowerCase() ? [] : options;
}

/**
 * Returns whether Enter inserts the first option instead of sending the message. Enter inserts it if the option's name
 * begins with the typed query, except in these cases:
 * - The query is already a complete name.
 * - The query has no letters, as in `#3`.
 * - The query follows a colon. Such a word is often not meant as an emoji, as in "push :dev".
 */
export function isCompletedByEnter({ kind, query }: Trigger, options: CompletionOption[]): boolean {
  const wanted = foldText(query);
  const names = options.map(({ name, fullName = "" }) => foldText(query.includes(" ") ? fullName : name));
  // A single letter may be the short name of a command, such as `/h`.
  if (kind === "command" && COMMANDS.some(({ names }) => names.includes(wanted))) return false;
  if (kind === "emoji" || !/\p{L}/u.test(wanted) || names.includes(wanted)) return false;
  return names[0]?.startsWith(wanted) ?? false;
}

/** These come before the other commands that begin alike, so that `/a` and Enter lead to `/add`, and not to `/also`. */
export const COMMANDS_OFFERED_FIRST = [
  "add",
  "favourite",
  "help",
  "offline",
  "pin",
  "saved",
  "topic",
  "threads",
];

/** Returns nothing for the complete name of a command, so that Enter runs it. */
function completeCommands(query: string, help: HelpTable): CompletionOption[] {
  if (COMMANDS.some(({ names }) => names.includes(query) && query.length > 1)) return [];
  // Enter runs the command whose short name is typed, such as `/r`, so the list begins with that command.
  const meant = COMMANDS.filter(({ names }) => names.includes(query)).map(({ names: [name] }) => name);
  const ordered = new Set([
    ...meant,
    ...COMMANDS_OFFERED_FIRST,
    ...COMMANDS.map(({ names: [name] }) => name),
  ]);
  const listed = [...ordered].filter((name) => name.startsWith(query));
  return listed.map((name) => {
    const [, hint = "", description = ""] = help.find(([other]) => other === name) ?? [];
    return { text: `/${name}`, name, hint, description, uid: null, symbol: "/" };
  });
}

/**
 * Returns the completions for `@`. The people in the room come first, beginning with the most recent authors. Then come
 * authors and members who are offline, everybody else, the groups, and the words that mention the whole room.
 */
function completePeople(state: State, room: Room, query: string): CompletionOption[] {
  const found = new Map<string, CompletionOption>();
  const add = (name: string, uid: string, note: string) => {
    if (uid === state.me?.uid || state.directory.isApp(uid) || found.has(name.toLowerCase())) return;
    const person = state.directory.byUid(uid);
    const description = [state.directory.isExternal(uid) && "external", person?.full_name, note]
      .filter(Boolean)
      .join(" · ");
    found.set(name.toLowerCase(), {
      text: `@${name}`,
      name,
      fullName: person?.full_name,
      description,
      uid,
      symbol: "",
    });
  };
  const here = new Set<string>();
  for (const user of room.users) here.add(user.uid);
  const absence = (uid: string) =>
    room.lacksMembers
      ? ""
      : isInRoom(room, uid)
        ? "offline"
        : room.openMembers && state.directory.isMember(uid)
          ? "not in this room"
          : "offline";
  for (let at = room.timeline.length - 1; at >= 0; at--) {
    const item = room.timeline.at(at);
    if (item?.kind === "message")
      add(
        state.directory.byUid(item.uid)?.name ?? item.from,
        item.uid,
        here.has(item.uid) ? "" : absence(item.uid),
      );
  }
  const absent = [...found.values()].filter((option) => !here.has(option.uid ?? ""));
  for (const option of absent) found.delete(option.name.toLowerCase());
  for (const user of [...room.users].sort((a, b) => (a.name < b.name ? -1 : 1)))
    add(user.name, user.uid, user.away ? "away" : "");
  for (const { name, uid } of absent) add(name, uid ?? "", absence(uid ?? ""));
  for (const { name, uid, presence } of roomPeople(state, room))
    add(name, uid, presence === "online" ? "" : presence);
  for (const { name, uid, presence } of state.directory)
    add(
      name,
      uid,
      isDirect(room.name) || room.lacksMembers ? (presence === "online" ? "" : presence) : "not in this room",
    );
  for (const other of state.rooms) {
    if (other !== room && !isDirect(other.name))
      for (const user of other.users) add(user.name, user.uid, `in ${signedName(other.name)}`);
  }
  const groups = isConversation(room) ? [] : GROUP_OPTIONS;
  const named = state.attention.groups.map(({ name, members, rotates }) => ({
    text: `@${name}`,
    name,
    description: (rotates ? "on call: " : "") + (members.map((member) => member.name).join(", ") || "nobody"),
    uid: null,
    symbol: "@",
  }));
  const options = [...found.values(), ...named, ...groups];
  const byName = bestMatches(query, options, (option) => option.name);
  const fullName = ({ uid }: CompletionOption) => foldText(state.directory.byUid(uid ?? "")?.full_name ?? "");
  const byFullName = options.filter((option) => query !== "" && fullName(option).includes(foldText(query)));
  return [...new Set([...byName, ...byFullName])].slice(0, SHOWN_MAX);
}

function completeRooms(state: State, query: string): CompletionOption[] {
  const all = [
    ...state.rooms.filter((room) => !isConversation(room)),
    ...state.otherRooms.filter((other) => !state.rooms.some((room) => room.name === other.name)),
  ];
  const options = all.map(({ name, topic }) => ({
    text: signedName(name),
    name: name.replace(/^&/, ""),
    description: topic,
    uid: null,
    symbol: isPrivate(name) ? "&" : "#",
  }));
  return bestMatches(query, options, (option) => option.name).slice(0, SHOWN_MAX);
}

function completeEmoji(table: EmojiTable, trigger: Trigger): CompletionOption[] {
  return table
    .findEmoji(trigger.query, SHOWN_MAX)
    .map((entry) =>
      emojiOption(
        entry.emoji,
        entry.names.find((name) => name.startsWith(trigger.query)) ?? entry.names[0] ?? "",
        entry.description,
      ),
    );
}

function emojiOption(emoji: string, name: string, description: string): CompletionOption {
  return { text: emoji, name: `:${name}:`, description, uid: null, symbol: emoji };
}
