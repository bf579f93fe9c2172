// @ts-check
// A simulated terminal client. `tests/e2e/simulated-clients.test.mjs` compares its requests with those of the real one.

import { Client } from "./client.mjs";
import { tcp } from "./transports.mjs";

const LIMITS = {
  older: 180,
  screenful: 60,
  summaries: 2000,
  summaries_at_once: 100,
  recounts: 3,
  results: 30,
};
const FIRST_MESSAGES = { shown: 100, other: 1 };

const WAIT_MS = { sign_in: 5000, answer: 15_000 };

export class Terminal extends Client {
  /** @param {import("./client.mjs").ClientOptions} options */
  constructor(options) {
    super(options, tcp, LIMITS);
  }

  sign_in() {
    super.sign_in({ device: "chat-tui on a laptop" });
  }

  /** @param {boolean} is_resumed */
  on_session(is_resumed) {
    this.ask({ type: "fitness" });
    this.ask({ type: "keep_alive" });
    this[is_resumed ? "ask_later" : "ask"]({ type: "stats" });
    this.join(this.shown, FIRST_MESSAGES.shown);
    this.ask({ type: "ping" });
    this.count();
    for (const room of this.others()) this.join(room, FIRST_MESSAGES.other);
    this.send_writes();
  }

  on_joined(room) {
    room.forget_summaries();
  }

  on_first_counts() {
    this.ask_directory(() => this.ask_later({ type: "notify" }));
    this.ask_later({ type: "team" });
    if (this.sessions === 1 || !this.lacks_rooms) this.list_rooms();
    this.ask_attention_state();
  }

  ask_details(room) {
    super.ask_details(room);
    this.ask_later({ type: "pins", room: room.name });
  }

  note_summary(room, message) {
    message.has_summary = true;
    if (message.is_reply) room.forget_summaries(room === this.shown ? [message] : room.messages);
  }

  needs_summary_after_deleting({ is_reply }) {
    return is_reply;
  }

  deadline_of({ type, sent_at }) {
    return sent_at + (type === "user_join" ? WAIT_MS.sign_in : WAIT_MS.answer);
  }

  retry_delay_ms() {
    const random = this.random.next();
    return this.tries === 0
      ? 0
      : Math.max(Math.min(5000, 100 * 2 ** this.tries) * (1 - random / 2), (1 - random) * 2000);
  }
}
