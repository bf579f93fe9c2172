// @ts-check
// The connection of a simulated client: signing in, requests with their time-outs, pings, and reconnecting.

/** @typedef {import("./transports.mjs").Frame} Frame */
/**
 * @typedef {object} SessionOptions
 * @property {string} address
 * @property {import("../team.mjs").Account} account
 * @property {import("../texts.mjs").Random} random
 * @property {Tally} tally
 * @property {(frame: Frame) => void} [record] Gets each request.
 */

const TICK_MS = 500;
const IN_FLIGHT_MAX = 2;
const PING_AFTER_MS = 3000;
const PONG_WAIT_MS = 3000;

/** The summed counters of several clients. */
export class Tally {
  received_bytes = 0;
  /** The connections that clients have given up, because the server was silent for too long. */
  dropped = 0;
  timed_out = 0;
  /** @type {Map<string, number>} By type. */
  requests = new Map();
  /** @type {Map<string, number>} By the request's type and the error's code. */
  refusals = new Map();
  /** @type {number[]} From sending a message until it is acknowledged. */
  acknowledgement_ms = [];
  /** @type {number[]} From the time of a message until a reader has it. */
  delivery_ms = [];
}

const count_in = (counts, key) => counts.set(key, (counts.get(key) ?? 0) + 1);

/** A subclass fills in the methods from `retry_delay_ms` on. */
export class Session {
  /** @type {"waiting" | "opening" | "up" | "closed"} */
  phase = "waiting";
  /** @type {import("./transports.mjs").Connection | null} */
  connection = null;
  /** @type {Map<number, { type: string, sent_at: number, on_answer: (answer: Frame | null) => void }>} */
  pending = new Map();
  /** @type {{ frame: Frame, on_answer: (answer: Frame | null) => void }[]} */
  background = [];
  /** @type {Map<Frame, (answer: Frame | null) => void>} The writes without an answer. */
  outbox = new Map();
  last_re = 0;
  sessions = 0;
  tries = 0;
  heard_at = 0;
  pinged_at = Infinity;
  is_server_stopping = false;

  /**
   * @param {SessionOptions} options
   * @param {import("./transports.mjs").Transport} transport
   */
  constructor({ address, account, random, tally, record }, transport) {
    this.address = address;
    this.account = account;
    this.random = random;
    this.tally = tally;
    this.record = record;
    this.transport = transport;
  }

  start() {
    this.ticker = setInterval(() => this.tick(performance.now()), TICK_MS);
    this.connect();
  }

  close() {
    clearInterval(this.ticker);
    this.end_connection("closed");
    for (const on_answer of this.outbox.values()) on_answer(null);
    this.outbox.clear();
  }

  /** Ends the connection as a change of network does. The client reconnects. */
  lose_connection() {
    if (this.phase === "closed") return;
    this.end_connection("waiting");
    this.retry = setTimeout(() => this.connect(), this.retry_delay_ms());
    this.tries++;
  }

  /** @param {"waiting" | "closed"} phase */
  end_connection(phase) {
    clearTimeout(this.retry);
    this.connection?.close();
    this.phase = phase;
    const unanswered = [...this.pending.values(), ...this.background.splice(0)];
    this.pending.clear();
    for (const { on_answer } of unanswered) on_answer(null);
    this.on_disconnected();
  }

  connect() {
    [this.phase, this.heard_at, this.pinged_at] = ["opening", performance.now(), Infinity];
    this.is_server_stopping = false;
    this.connection = this.transport(this.address, {
      frame: (frame) => this.receive(frame),
      bytes: (count) => (this.tally.received_bytes += count),
      closed: () => this.lose_connection(),
    });
  }

  /** @param {Frame} [more] Further fields of `user_join`. */
  sign_in(more) {
    this.ask({ type: "user_join", token: this.account.token, ...more }, (answer) => {
      if (answer?.type === "session") {
        [this.phase, this.tries] = ["up", 0];
        this.on_session(this.sessions++ > 0);
      } else if (this.phase === "opening") this.drop_connection();
    });
  }

  drop_connection() {
    this.tally.dropped++;
    this.lose_connection();
  }

  /** @param {Frame} frame */
  send(frame) {
    count_in(this.tally.requests, frame.type);
    this.record?.(frame);
    this.connection?.send(frame);
  }

  /**
   * @param {Frame} frame
   * @param {(answer: Frame | null) => void} on_answer Gets null after a time-out, or if the connection ends.
   */
  ask(frame, on_answer = () => {}) {
    this.pending.set(++this.last_re, { type: frame.type, sent_at: performance.now(), on_answer });
    this.send({ ...frame, re: this.last_re });
  }

  /** @type {Session["ask"]} For requests that the client sends by itself. */
  ask_later(frame, on_answer = () => {}) {
    this.background.push({ frame, on_answer });
  }

  /** @param {number} now */
  run_background(now) {
    if (this.phase !== "up") return;
    this.ask_what_is_due(now);
    if (this.outbox.size > 0) return;
    for (const { frame, on_answer } of this.background.splice(0, IN_FLIGHT_MAX - this.pending.size))
      this.ask(frame, on_answer);
  }

  /** @param {Iterable<Frame>} frames */
  send_writes(frames = this.outbox.keys()) {
    for (const frame of this.phase === "up" ? frames : [])
      this.ask(frame, (answer) => {
        if (!answer) return this.send_writes([frame]);
        this.outbox.get(frame)?.(answer);
        this.outbox.delete(frame);
      });
  }

  /** @param {string} type */
  is_asking(type) {
    for (const request of this.pending.values()) if (request.type === type) return true;
    return this.background.some(({ frame }) => frame.type === type);
  }

  /** @param {Frame} frame */
  receive(frame) {
    [this.heard_at, this.pinged_at] = [performance.now(), Infinity];
    const request = this.pending.get(frame.re);
    this.pending.delete(frame.re);
    if (request && frame.type === "error") count_in(this.tally.refusals, `${request.type} ${frame.code}`);
    if (request) request.on_answer(frame);
    else if (frame.type === "connect") this.sign_in();
    else if (frame.type === "disconnect") this.is_server_stopping = frame.reason === "shutting_down";
    else if (frame.re === undefined) this.on_notice(frame);
    this.run_background(this.heard_at);
  }

  /** @param {number} now */
  tick(now) {
    if (this.phase === "waiting") return;
    if (now - this.pinged_at >= PONG_WAIT_MS) return this.drop_connection();
    if (now - this.heard_at >= PING_AFTER_MS && this.pinged_at === Infinity) {
      this.pinged_at = now;
      this.ask({ type: "ping" });
    }
    for (const [re, request] of this.pending) {
      if (now < this.deadline_of(request)) continue;
      this.pending.delete(re);
      this.tally.timed_out++;
      request.on_answer(null);
    }
    this.run_background(now);
  }

  retry_delay_ms() {
    return 0;
  }

  /** @param {{ type: string, sent_at: number }} _request */
  deadline_of(_request) {
    return Infinity;
  }

  /** @param {boolean} _is_resumed */
  on_session(_is_resumed) {}

  on_disconnected() {}

  /** @param {Frame} _frame */
  on_notice(_frame) {}

  /** @param {number} _now */
  ask_what_is_due(_now) {}
}
