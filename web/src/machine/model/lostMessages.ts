/** The messages that the chat has lost in a restore from a backup. This device may have their last copy. */
import type { Message } from "./room";

export type LostMessage = Pick<
  Message,
  "id" | "nonce" | "from" | "uid" | "ts" | "origin" | "seq" | "text" | "replyTo"
> & {
  room: string;
};

export interface LostMessages {
  /** The times of the last restore of which the web app has heard, in microseconds. */
  backupAt: number;
  restoredAt: number;
  /** True while the node serves a backup, and another node may still bring the messages. */
  isProvisional: boolean;
  /** The oldest comes first. */
  messages: LostMessage[];
}

export function noLostMessages(): LostMessages {
  return { backupAt: 0, restoredAt: 0, isProvisional: false, messages: [] };
}
