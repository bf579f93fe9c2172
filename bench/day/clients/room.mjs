// @ts-check
// A simulated client's state of one room.

/** @typedef {import("./transports.mjs").Frame} Frame */
/** @typedef {{ id: string, ts: number, uid: string, is_reply: boolean, is_mention: boolean, has_summary: boolean }} Message */

export class Room {
  /** @type {Message[]} The loaded messages, oldest first. */
  messages = [];
  has_older = false;
  /** @type {Record<string, number> | null} */
  since = null;
  /** @type {"out" | "joining" | "live"} The state on this connection. */
  phase = "out";

  unread = 0;
  mentions = 0;
  first_unread_ts = Infinity;
  is_read_due = false;
  may_have_unread_replies = false;
  read_at = -Infinity;
  /** @type {Record<string, number>} */
  marker = {};

  has_members = false;
  is_paging = false;
  are_summaries_due = false;
  /** The time from which the client loads its messages again. */
  refresh_at = Infinity;

  /** @param {string} name */
  constructor(name) {
    this.name = name;
  }

  /** @param {string} id */
  find(id) {
    return this.messages.findLast((message) => message.id === id);
  }

  is_all_read() {
    return Object.entries(this.since ?? {}).every(([origin, seq]) => this.marker[origin] >= seq);
  }

  /** @param {Message[]} messages The summaries of their threads may have changed. */
  forget_summaries(messages = this.messages) {
    for (const message of messages) message.has_summary = false;
    this.are_summaries_due = true;
  }

  /** @param {Frame} [entry] Of an answer to `unread`. */
  set_counts({ count = 0, mentions = 0, first, has_folded = false } = {}) {
    [this.unread, this.mentions, this.first_unread_ts] = [count, mentions, first?.ts ?? Infinity];
    this.may_have_unread_replies ||= mentions > 0 || has_folded;
  }
}
