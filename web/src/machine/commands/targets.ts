/**
 * Chooses the message that a command such as `/reply` acts on: the one that the draft replies to, or else the target of a
 * jump, or else the newest when the user typed the slash. So a message that arrives during typing never takes its place.
 */
import { splitReminder } from "../../text/times";
import { isIgnored } from "../attention/ignoring";
import { waitingUrgent } from "../attention/urgent";
import { isSentBy, messageTextOf } from "../messages/composer";
import { findMessage } from "../model/mergeMessages";
import { currentRoom, type Message, type Room, type State, type TargetKind } from "../model/state";
import { pinnedBy } from "../threads/pins";
import { parseCommand } from "./commandParts";
import { isFolded } from "../attention/foldedReplies";

const TARGET_KINDS: TargetKind[] = ["any", "ofOthers", "own", "pinned"];

export function targetKindOf(line: string): TargetKind | undefined {
  const { command, argument } = parseCommand(line);
  switch (command?.names[0]) {
    case "react":
    case "forward":
    case "pin":
    case "save":
    case "link":
    case "unread":
    case "follow":
    case "unfollow":
    case "thread":
      return "any";
    case "remind":
      // A reminder with a text is about no message.
      return splitReminder(argument, 0)?.text ? undefined : "any";
    case "open":
      return argument === "" ? "any" : undefined;
    case "reply":
      return "ofOthers";
    case "edit":
      return "own";
    case "delete":
    case "also":
      return argument === "" ? "own" : undefined;
    case "unpin":
      return "pinned";
    default:
      return undefined;
  }
}

/** The web app calls this after each action. */
export function holdTargets(state: State): void {
  for (const room of [currentRoom(state), state.thread]) {
    if (!room || room.draft.targets || messageTextOf(room.draft.text) !== null) continue;
    if (room.phase !== "open" && room.timeline.length === 0) continue;
    if (findMessage(room, room.reading.jumpedTo ?? "")?.deleted) room.reading.jumpedTo = null;
    const newest = (kind: TargetKind): string | undefined =>
      room.timeline.findLast(
        (item): item is Message => item.kind === "message" && fits(state, room, item, kind),
      )?.id;
    room.draft.targets = {
      ...Object.fromEntries(TARGET_KINDS.map((kind) => [kind, newest(kind)])),
      pages: waitingUrgent(state).map(({ id }) => id),
    };
  }
}

/** Returns the message of the command in the room's composer. It may be unsent, or deleted by now. */
export function commandTarget(state: State, room: Room): Message | undefined {
  const { text, replyTo, targets } = room.draft;
  const kind = targets && targetKindOf(text);
  if (!kind) return undefined;
  const chosen = findMessage(room, replyTo ?? room.reading.jumpedTo ?? "");
  if (chosen && (chosen.deleted || fits(state, room, chosen, kind))) return chosen;
  return replyTo === null ? findMessage(room, targets[kind] ?? "") : undefined;
}

function fits(state: State, room: Room, message: Message, kind: TargetKind): boolean {
  const isOwn = isSentBy(message, state.me);
  const isOfKind = { any: true, own: isOwn, ofOthers: !isOwn, pinned: pinnedBy(message).length > 0 }[kind];
  return (
    isOfKind &&
    !message.deleted &&
    message.status !== "failed" &&
    !isFolded(state, room, message) &&
    !isIgnored(state, message.from, message.uid)
  );
}
