/** Finds the messages that a restore has lost before the web app reloads its rooms, and sends the user's own again. */
import type { Vector } from "../../protocol/frames";
import type { BackupCoverage, Restore } from "../../protocol/generated";
import { attachmentsOf, splitLinks } from "../../text/fileLinks";
import { momentText } from "../../text/time";
import { addToOutbox } from "../messages/outbox";
import type { LostMessage } from "../model/lostMessages";
import { dropLost } from "../model/offlineCopy";
import { findRoom, isDirect, type Message, type State } from "../model/state";
import { isSentMessage } from "../model/timeline";
import type { UpdateContext } from "../model/updateContext";
import { covers } from "../model/versionVector";
import { fromWire } from "../model/wireMessages";

/** The notice and the answer to `offline_copy` both tell of a restore, in either order. */
export function onRestore(context: UpdateContext, restore: Restore): void {
  const { offline } = context.state;
  dropReturned(context.state, restore.kept);
  const messages = withMissing(context.state, { ...restore, until: restore.restored_at });
  if (messages.length === 0 && !restore.had_survivor && offline.lost.restoredAt !== restore.restored_at) {
    const backup = momentText(restore.backup_at / 1000, context.now);
    context.showToast(
      `The chat was restored from a backup of ${backup}. Later changes may be missing.`,
      "warn",
    );
  }
  offline.lost = {
    backupAt: restore.backup_at,
    restoredAt: restore.restored_at,
    isProvisional: false,
    messages,
  };
  offline.copy.unstored = "urgent";
}

/** The node repeats this notice. That must not bring back what the user has sent again or dismissed. */
export function onBackup(state: State, coverage: BackupCoverage): void {
  const { lost, copy } = state.offline;
  if (lost.isProvisional && copy.dropped.length === 0) return;
  const messages = withMissing(state, coverage);
  state.offline.lost = { ...lost, restoredAt: coverage.until, isProvisional: true, messages };
  copy.dropped = [];
  copy.unstored = "urgent";
}

export function dropReturned({ offline }: State, held: Vector): void {
  dropLost(offline, ({ origin, seq = 0 }) => covers(held, origin, seq));
}

/** Returns the listed messages together with those that the web app has and the node lacks. */
function withMissing(state: State, coverage: BackupCoverage): LostMessage[] {
  const found = new Map(state.offline.lost.messages.map((message) => [message.id, { ...message }]));
  for (const [room, messages] of heldMessages(state))
    for (const message of messages.filter((held) => isLost(held, coverage))) {
      const { id, nonce, from, uid, ts, origin, seq = 0, text, replyTo } = message;
      found.set(id, { room, id, nonce, from, uid, ts, origin, seq, text, replyTo });
    }
  return [...found.values()].sort((a, b) => a.ts - b.ts);
}

function heldMessages({ offline: { copy }, rooms, thread }: State): [string, Message[]][] {
  const copied = [...copy.dropped, ...copy.rooms.values()];
  const shown = thread ? [...rooms, thread] : rooms;
  return [
    ...copied.map(({ room, messages }): [string, Message[]] => [room, messages.map(fromWire)]),
    ...shown.map(({ name, timeline }): [string, Message[]] => [name, timeline.filter(isSentMessage)]),
  ];
}

/** The rule of `src/protocol/requests/restore.rs`. */
function isLost({ ts, origin, seq = 0, deleted }: Message, { from, until, kept }: BackupCoverage): boolean {
  return !deleted && ts >= from && ts < until && !covers(kept, origin, seq);
}

/** The room has to be open, because the name of another one may stand for something else since the restore. */
export function canResend(state: State, { uid, room }: LostMessage): boolean {
  const open = findRoom(state, room);
  return uid === state.me?.uid && open !== undefined && (open.joined || isDirect(room));
}

export function resendable(state: State): LostMessage[] {
  return state.offline.lost.messages.filter((message) => canResend(state, message));
}

/** Returns the text with the names of its files in place of their links, because the files are lost too. */
export function withoutFiles({ id, text }: LostMessage): string {
  const names = attachmentsOf(id, text).map(({ name }) => name);
  return [splitLinks(id, text).text, ...names].filter((line) => line !== "").join("\n");
}

/** The messages keep their nonces, so the chat has each once, even if another device or a returning node has it too. */
export function resendLost(context: UpdateContext, messages: LostMessage[]): void {
  const { state } = context;
  for (const message of messages) {
    const { id, room, nonce, replyTo } = message;
    const isParentLost = state.offline.lost.messages.some((other) => other.id === replyTo);
    addToOutbox(context, room, nonce, {
      kind: "send",
      text: withoutFiles(message),
      replyTo: isParentLost ? null : replyTo,
    });
    dropLost(state.offline, (other) => other.id === id);
  }
}

export function dismissLost({ state }: UpdateContext): void {
  dropLost(state.offline, () => true);
}
