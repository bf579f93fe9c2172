// @ts-check
// The simulated clients of version 0.3.0, as far as they differ from today's.

import { Session } from "./session.mjs";
import { Page } from "./page.mjs";
import { Terminal } from "./terminal.mjs";

const FIRST_MESSAGES = 20;
const ANSWER_WAIT_MS = 8000;
const ROOMS_EVERY_MS = 20_000;
const STATS_EVERY_MS = 5000;
const PING_EVERY_MS = 5000;

export class ReleasedPage extends Page {
  is_recent = false;
  stats_at = 0;

  sign_in() {
    Session.prototype.sign_in.call(this);
  }

  open_rooms() {
    this.count();
    for (const room of [this.shown, ...this.others()]) this.join(room, FIRST_MESSAGES);
    this.list_rooms();
  }

  on_first_counts() {}

  list_rooms() {
    this.list_at = performance.now() + ROOMS_EVERY_MS;
    if (!this.is_asking("rooms")) this.ask({ type: "rooms" });
  }

  /** Real pages become visible at different times, so they do not all ask in the same moment. */
  show() {
    super.show();
    this.list_at = performance.now() + this.random.next() * ROOMS_EVERY_MS;
  }

  ask_what_is_due(now) {
    super.ask_what_is_due(now);
    if (!this.is_visible || now < this.stats_at || this.is_asking("stats")) return;
    this.stats_at = now + STATS_EVERY_MS;
    this.ask({ type: "stats" });
  }

  may_edit_change_count() {
    return true;
  }

  on_read_elsewhere(room) {
    this.recount(room.name);
  }

  on_expired(room) {
    if (room.unread > 0) this.recount(room.name);
    room.forget_summaries();
  }

  deadline_of({ sent_at }) {
    return sent_at + ANSWER_WAIT_MS;
  }

  retry_delay_ms() {
    return this.backoff_ms();
  }
}

export class ReleasedTerminal extends Terminal {
  is_recent = false;
  ping_at = Infinity;

  /** @param {boolean} is_resumed */
  greet(is_resumed) {
    this.ask({ type: "stats" });
    if (is_resumed) this.list_rooms();
    [this.count_all_at, this.ping_at] = [0, performance.now() + PING_EVERY_MS];
  }

  list_rooms() {
    this.ask({ type: "rooms" });
  }

  ask_what_is_due(now) {
    super.ask_what_is_due(now);
    if (now < this.ping_at) return;
    this.ping_at = now + PING_EVERY_MS;
    this.ask({ type: "ping" });
  }

  may_edit_change_count() {
    return true;
  }

  on_read_elsewhere(room) {
    this.recount(room.name);
  }
}
