// @ts-check
// A simulated web app. `tests/e2e/simulated-clients.test.mjs` compares its requests with those of the real one.

import { Client } from "./client.mjs";
import { websocket } from "./transports.mjs";

const LIMITS = {
  older: 200,
  screenful: 40,
  summaries: 100,
  summaries_at_once: 200,
  recounts: 12,
  results: 20,
};
const FIRST_MESSAGES = 20;
const CROWDED_ABOVE = 500;

const LIST_WITHIN_MS = { whole: 10_000, partial: 300_000 };
const RETURN_WITHIN_MS = { visible: 3000, hidden: 10_000 };
const WAIT_MS = { sign_in: 25_000, answer: 8000, behind_count: 30_000 };

export class WebApp extends Client {
  list_at = Infinity;
  counted_at = 0;
  has_saved_list = false;

  /** @param {import("./client.mjs").ClientOptions} options */
  constructor(options) {
    super(options, websocket, LIMITS);
  }

  sign_in() {
    this.ask({ type: "keep_alive" });
    this.ask({ type: "fitness" });
    super.sign_in();
  }

  /** @param {boolean} is_resumed */
  on_session(is_resumed) {
    this.has_saved_list = false;
    const now = performance.now();
    const list_within_ms = LIST_WITHIN_MS[this.lacks_rooms ? "partial" : "whole"];
    this.list_at = is_resumed ? now + this.random.next() * list_within_ms : Infinity;
    const has_write = (room) => [...this.outbox.keys()].some((write) => write.room === room.name);
    this.join(this.shown, FIRST_MESSAGES);
    this.count();
    for (const room of this.others()) if (has_write(room)) this.join(room, FIRST_MESSAGES);
    this.ask_directory();
    this.ask_later({ type: "notify" }, (settings) => {
      if (settings?.type === "notify" && !settings.zone) this.ask({ type: "notify", zone: "UTC" });
    });
    this.ask_later({ type: "team" });
    this.ask_attention_state();
    for (const room of this.others()) if (room.phase === "out") this.join(room, FIRST_MESSAGES);
    this.send_writes();
  }

  is_settled() {
    return super.is_settled() && (this.list_at === Infinity || this.lacks_rooms);
  }

  on_first_counts() {
    this.counted_at = performance.now();
    if (this.sessions === 1) this.list_at = 0;
  }

  on_joined(room, answer) {
    if (room === this.shown && answer.total > answer.users.length && answer.total <= CROWDED_ABOVE)
      this.ask({ type: "who", room: room.name });
  }

  open_room(name) {
    if (name !== this.shown.name) this.room(name).has_members = false;
    super.open_room(name);
  }

  write(text, more) {
    const written = super.write(text, more);
    if (this.phase === "up") this.send({ type: "typing", room: this.shown.name, on: false });
    return written;
  }

  react() {
    this.show_toolbar();
    return super.react();
  }

  /** @param {string} text */
  edit(text) {
    this.show_toolbar();
    return super.edit(text);
  }

  delete() {
    this.show_toolbar();
    return super.delete();
  }

  /** A message's toolbar shows whether the message is saved. */
  show_toolbar() {
    if (this.has_saved_list || this.phase !== "up") return;
    this.has_saved_list = true;
    this.ask({ type: "saved" });
  }

  ask_what_is_due(now) {
    super.ask_what_is_due(now);
    if (!this.is_visible || now < this.list_at) return;
    this.list_at = Infinity;
    this.list_rooms();
  }

  is_read_after(event) {
    return event.type === "new_message";
  }

  note_summary(room, message) {
    message.has_summary = room === this.shown && !(message.is_reply && message.uid === this.account.uid);
    room.are_summaries_due ||= !message.has_summary;
  }

  deadline_of({ type, sent_at }) {
    if (type === "user_join") return sent_at + WAIT_MS.sign_in;
    if (this.is_asking("unread")) return sent_at + WAIT_MS.behind_count;
    return Math.max(sent_at, this.counted_at) + WAIT_MS.answer;
  }

  retry_delay_ms() {
    const is_spread = this.sessions > 0 && (this.tries > 0 || this.is_server_stopping);
    const within_ms = is_spread ? RETURN_WITHIN_MS[this.is_visible ? "visible" : "hidden"] : 0;
    return Math.max(this.backoff_ms(), this.random.next() * within_ms);
  }

  backoff_ms() {
    return Math.min(5000, 100 * 2 ** this.tries) * (0.5 + this.random.next() / 2);
  }
}
