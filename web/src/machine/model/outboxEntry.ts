/** The entries of the outbox. */
import type { ClientFrame, ErrorCode } from "../../protocol/frames";

/**
 * A message, edit, deletion or reaction that the server has not confirmed yet. The web app keeps the entry over
 * reloads, and sends it again until the server answers. Every attempt uses the same `nonce`, an id that the web app has
 * created, so the server stores the entry only once.
 *
 * The field names must not change: the web app saves entries as JSON in the browser, where tabs with an older version
 * of the web app read them too.
 */
export interface OutboxEntry {
  nonce: string;
  uid: string;
  /** The id of the tab that sends the entry. */
  tab: string;
  room: string;
  /** When the entry was created, in milliseconds. After a reload, the web app sends the oldest entries first. */
  made: number;
  body:
    /** `uploadedAt` is when the oldest of the message's files was uploaded, in milliseconds. */
    | {
        kind: "send";
        text: string;
        replyTo: string | null;
        uploadedAt?: number;
        isUrgent?: boolean;
        isBroadcast?: boolean;
        remindAt?: number;
      }
    /** These three follow a message when the server has stored it. `at` is by the node's clock, in microseconds. */
    | { kind: "urgent"; id: string }
    | { kind: "broadcast_reply"; id: string }
    | { kind: "remind"; id: string; at: number }
    /** `deferredAt` is the page's last snooze or handover that the user saw. The node refuses the entry after a later one. */
    | { kind: "acknowledge"; id: string; deferredAt?: number | undefined }
    /** `original` is the text that the user means to replace. */
    | { kind: "edit"; id: string; text: string; original?: string | undefined }
    | { kind: "delete"; id: string }
    | { kind: "react"; id: string; emoji: string; on: boolean };
  /**
   * Why sending has failed, or null while the web app is still trying. A failed entry waits until the user retries or
   * discards it.
   */
  problem: string | null;
  /**
   * When the web app last sent the entry, in milliseconds; null while the entry is waiting to be sent or resent. If no
   * answer comes in time, the web app resends the entry.
   */
  sentAt: number | null;
  /** The earliest time to send the entry again after a temporary error, in milliseconds. */
  notBefore: number;
  /** Whether the text waits for the table that converts its names of emoji. */
  awaitsEmojiNames?: true;
}

/** A message that has left the outbox, but that only one server may have. */
export interface UnreplicatedMessage {
  id: string;
  frame: Extract<ClientFrame, { type: "send" }>;
  /** The node that has stored it, and when, in milliseconds. */
  node: string;
  storedAt: number;
  /** Whether that node has turned out to be cut off. */
  isMarked: boolean;
  isResending: boolean;
}

/** Temporary errors: the same request can succeed later. */
export const TRANSIENT_ERRORS = new Set<ErrorCode>([
  "rate_limited",
  "unavailable",
  "internal",
  "too_many_connections",
  "not_joined",
]);

/** A node keeps an upload for seven days. A message that has waited for a day uploads its files again. */
export const UPLOAD_FRESH_MS = 86_400_000;

/** Returns the request that completes a message, which the server has stored under this id. */
export function followUp({ body }: OutboxEntry, id: string): OutboxEntry["body"] | null {
  if (body.kind !== "send") return null;
  if (body.isUrgent) return { kind: "urgent", id };
  if (body.isBroadcast) return { kind: "broadcast_reply", id };
  return body.remindAt === undefined ? null : { kind: "remind", id, at: body.remindAt };
}

export function needsUpload({ body }: OutboxEntry, now: number): boolean {
  return body.kind === "send" && now - (body.uploadedAt ?? now) > UPLOAD_FRESH_MS;
}
