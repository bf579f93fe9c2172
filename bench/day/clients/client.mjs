// @ts-check
// The common base of the simulated web app and terminal client: rooms, unread counts, and the actions of their user.

import { setTimeout as sleep } from "node:timers/promises";

import { nonce } from "../texts.mjs";
import { OfflineCopy } from "./offline-copy.mjs";
import { Room } from "./room.mjs";
import { Session } from "./session.mjs";

/** @typedef {import("./transports.mjs").Frame} Frame */
/** @typedef {import("./session.mjs").SessionOptions & { rooms: string[] }} ClientOptions */
/**
 * @typedef {object} Limits
 * @property {number} older Messages in a page of older history.
 * @property {number} screenful With fewer loaded messages, the client asks for older ones.
 * @property {number} summaries The client asks for the threads of so many of the newest messages.
 * @property {number} summaries_at_once
 * @property {number} recounts With more stale rooms, the client asks for the counts of all.
 * @property {number} results
 */

const PAGE_MAX = 200;
const MEMBERS_SHOWN = 60;
const READ_EVERY_MS = 1000;
const RECOUNT_RETRY_MS = 1000;
const REFRESH_WITHIN_MS = 2000;
const READY_CHECK_MS = 10;

export class Client extends Session {
  /** A hidden client reads nothing. */
  is_visible = true;
  /** @type {Set<string>} The rooms whose counts are out of date. */
  stale = new Set();
  count_all_at = Infinity;
  recount_from = 0;
  /** On this connection. */
  count_answers = 0;
  /** The log of the node from which the client has its messages. */
  origin = "";
  has_counts = false;
  has_directory = false;
  /** In a large chat, the list of rooms is partial. */
  lacks_rooms = false;
  /** The message that `edit` and `delete` change. */
  last_sent_id = "";
  /** @type {Set<string> | null} In a large chat, the people of whose changes the node tells the client. */
  watched = null;
  /** @type {{ room: string, id: string }[]} The followed threads with unread replies. */
  unread_threads = [];
  are_threads_due = false;
  copy = new OfflineCopy(this);

  /**
   * The client knows its rooms from an earlier visit, and shows the first.
   *
   * @param {ClientOptions} options
   * @param {import("./transports.mjs").Transport} transport
   * @param {Limits} limits
   */
  constructor(options, transport, limits) {
    super(options, transport);
    this.limits = limits;
    this.rooms = new Map([...options.rooms, "lobby"].map((name) => [name, new Room(name)]));
    this.shown = this.room(options.rooms[0]);
  }

  room(name) {
    return /** @type {Room} */ (this.rooms.get(name));
  }

  others() {
    return [...this.rooms.values()].filter((room) => room !== this.shown);
  }

  is_ready() {
    return (
      this.has_counts && this.has_directory && [...this.rooms.values()].every(({ phase }) => phase === "live")
    );
  }

  /** Returns whether the client has nothing left to ask. */
  is_settled() {
    return (
      this.is_ready() &&
      this.pending.size + this.background.length === 0 &&
      Math.min(this.copy.sync_at, this.shown.refresh_at) === Infinity
    );
  }

  /** Returns false if the client is closed before it is ready. */
  async ready() {
    while (!this.is_ready() && this.phase !== "closed") await sleep(READY_CHECK_MS);
    return this.phase !== "closed";
  }

  // The user's actions.

  show() {
    this.is_visible = true;
  }

  /** @param {string} name */
  open_room(name) {
    this.shown = this.room(name);
    this.shown.is_read_due = true;
    const at = this.background.findIndex(({ frame }) => frame.type === "join" && frame.room === name);
    for (const { frame, on_answer } of at < 0 ? [] : this.background.splice(at, 1))
      this.ask(frame, on_answer);
    this.run_background(performance.now());
  }

  /** @param {string} text */
  async write(text, more = {}) {
    if (this.phase === "up") this.send({ type: "typing", room: this.shown.name, on: true });
    const began = performance.now();
    const answer = await this.submit({ type: "send", text, ...more });
    if (answer?.type !== "sent") return;
    this.tally.acknowledgement_ms.push(performance.now() - began);
    this.last_sent_id = answer.id;
  }

  /** @param {string} text */
  async reply(text) {
    const id = this.shown.messages.at(-1)?.id;
    if (!id) return;
    this.ask({ type: "thread", room: this.shown.name, id });
    this.ask({ type: "thread_state", id });
    await this.write(text, { reply_to: id });
    await this.request({ type: "read_thread", id: this.last_sent_id });
  }

  react() {
    const id = this.shown.messages.at(-1)?.id;
    return id && this.submit({ type: "react", id, emoji: "👍", on: true });
  }

  /** @param {string} text */
  edit(text) {
    return this.submit({ type: "edit", id: this.last_sent_id, text });
  }

  delete() {
    return this.submit({ type: "delete", id: this.last_sent_id });
  }

  /** @param {string} query */
  search(query) {
    return this.request({ type: "find", query, limit: this.limits.results, exclude: true });
  }

  show_mentions() {
    return this.request({ type: "mentions" });
  }

  /** Looks at the list of followed threads, and reads the first one. */
  async read_thread() {
    const thread = (await this.request({ type: "followed_threads" }))?.threads?.[0];
    if (!thread) return;
    this.ask({ type: "thread_state", id: thread.id });
    const id = (await this.request({ type: "thread", room: thread.room, id: thread.id }))?.messages?.at(
      -1,
    )?.id;
    if (id) await this.request({ type: "read_thread", id });
  }

  follow_thread() {
    const id = this.shown.messages.at(-1)?.id;
    return id && this.request({ type: "follow_thread", id, on: true });
  }

  /** Saves the newest message, and looks at the list. */
  async save() {
    const id = this.shown.messages.at(-1)?.id;
    if (!id) return;
    await this.request({ type: "save", id });
    await this.request({ type: "saved" });
  }

  /** Starts afresh, as after a reload of the web app. */
  restart() {
    this.close();
    for (const name of this.rooms.keys()) this.rooms.set(name, new Room(name));
    [this.shown, this.sessions] = [this.room(this.shown.name), 0];
    this.start();
  }

  /** @type {(frame: Frame) => Promise<Frame | null>} */
  request = (frame) => new Promise((resolve) => this.ask(frame, resolve));

  /** Sends a write to the shown room until it is answered. */
  submit(fields) {
    const place = { room: this.shown.name, after: this.shown.messages.at(-1)?.ts };
    const frame = { ...fields, ...place, nonce: nonce(this.random, Date.now()) };
    return new Promise((resolve) => {
      if (this.phase === "closed") return resolve(null);
      this.outbox.set(frame, resolve);
      this.send_writes([frame]);
    });
  }

  // Requests that the client sends by itself.

  /**
   * @param {Room} room
   * @param {number} limit The number of messages to load, unless the client continues from an earlier connection.
   */
  join(room, limit) {
    const { name, since } = room;
    room.phase = "joining";
    const is_needed = room === this.shown || [...this.outbox.keys()].some((write) => write.room === name);
    this[is_needed ? "ask" : "ask_later"](
      { type: "join", room: name, short_read: true, ...(since ? { since, limit: PAGE_MAX } : { limit }) },
      (answer) => {
        if (answer?.type !== "room") {
          if (this.phase !== "up") return;
          room.since = null;
          return this.join(room, limit);
        }
        [room.since, room.marker, room.phase] = [answer.since, answer.read, "live"];
        room.is_read_due = true;
        if (since) for (const frame of answer.messages) this.add_message(room, frame);
        else
          [room.messages, room.has_older] = [answer.messages.map((one) => this.message_of(one)), answer.more];
        room.may_have_unread_replies ||= answer.messages.some(({ reply_to }) => reply_to);
        if (!since) room.forget_summaries();
        this.on_joined(room, answer);
      },
    );
  }

  /** Asks for all pages of a list. */
  ask_pages(frame, on_end = (_last) => {}) {
    this.ask_later(frame, (page) => {
      if (page?.next !== undefined) this.ask_pages({ ...frame, after: page.next }, on_end);
      else if (this.phase === "up") on_end(page);
    });
  }

  /** Asks for the groups, threads and settings that decide what notifies the user, at the start of a session. */
  ask_attention_state() {
    this.ask_later({ type: "preferences" });
    this.ask_later({ type: "groups" });
    this.ask_unread_threads();
    this.ask_later({ type: "urgent_messages" });
    this.copy.sync_soon();
  }

  ask_unread_threads() {
    this.are_threads_due = false;
    this.ask_later(
      { type: "followed_threads", unread: true },
      (answer) => (this.unread_threads = answer?.threads ?? []),
    );
  }

  /** @param {string} [name] The room in which messages were read; without it, all. */
  recount_threads(name) {
    this.are_threads_due ||= this.unread_threads.some(({ room }) => room === (name ?? room));
  }

  list_rooms() {
    if (!this.is_asking("browse_rooms"))
      this.ask_pages({ type: "browse_rooms", counts: "none", bounded: true }, (page) => {
        if (page) this.lacks_rooms = page.partial === true;
      });
  }

  /** @param {string} [name] Without it, the node counts in all rooms. */
  count(name) {
    if (name) this.stale.delete(name);
    else [this.stale, this.count_all_at] = [new Set(), Infinity];
    this.ask_later({ type: "unread", room: name, folded: true }, (answer) => {
      if (answer?.type !== "unread") {
        this.recount_from = performance.now() + RECOUNT_RETRY_MS;
        return this.recount(name);
      }
      for (const entry of answer.rooms) this.rooms.get(entry.room)?.set_counts(entry);
      if (this.count_answers++ === 0) {
        if (this.sessions > 1 && (!answer.origin || answer.origin !== this.origin)) this.refresh_soon();
        this.origin = answer.origin;
        this.on_first_counts();
      }
      this.has_counts ||= !name;
      this.shown.is_read_due = true;
    });
  }

  /** @param {string} [name] */
  recount(name) {
    if (name) this.stale.add(name);
    else this.count_all_at = 0;
  }

  /** @param {number} now */
  ask_what_is_due(now) {
    const is_all_due = now >= this.count_all_at || this.stale.size > this.limits.recounts;
    if ((is_all_due || this.stale.size > 0) && now >= this.recount_from && !this.is_asking("unread"))
      this.count(is_all_due ? undefined : this.stale.values().next().value);
    if (this.are_threads_due && !this.is_asking("followed_threads")) this.ask_unread_threads();
    void this.copy.sync_if_due(now);
    const room = this.shown;
    if (room.phase !== "live") return;
    if (room.messages.length < this.limits.screenful && room.has_older) this.load_older(room);
    if (now >= room.refresh_at) this.refresh(room);
    if (!this.has_counts) return;
    if (room.are_summaries_due) this.ask_summaries(room);
    if (!room.has_members && this.has_directory) this.ask_details(room);
    if (room.is_read_due && this.is_visible && now - room.read_at >= READ_EVERY_MS) this.mark_read(room, now);
  }

  /** @type {(room: Room, now: number) => void} */
  mark_read(room, now) {
    room.is_read_due = false;
    if (room.unread === 0 && room.is_all_read()) return;
    [room.marker, room.read_at] = [{ ...room.since }, now];
    room.set_counts();
    const id = room.may_have_unread_replies && room.messages.at(-1)?.id;
    room.may_have_unread_replies = false;
    if (id) return this.ask({ type: "read_up_to", room: room.name, id, folded: true });
    this.ask({ type: "read", room: room.name, since: room.since });
    this.recount_threads(room.name);
  }

  /** @param {Room} room */
  load_older(room) {
    if (room.is_paging) return;
    room.is_paging = true;
    this.ask_later(
      { type: "history", room: room.name, before: room.messages[0]?.ts, limit: this.limits.older },
      (page) => {
        room.is_paging = false;
        if (page?.type !== "history") return;
        room.messages.unshift(...page.messages.map((one) => this.message_of(one)));
        [room.has_older, room.are_summaries_due] = [page.more, true];
      },
    );
  }

  refresh_soon() {
    const refresh_at = performance.now() + this.random.next() * REFRESH_WITHIN_MS;
    for (const room of this.rooms.values()) {
      room.refresh_at = refresh_at;
      room.forget_summaries();
    }
  }

  /** @param {Room} room */
  refresh(room) {
    room.refresh_at = Infinity;
    for (let end = room.messages.length; end > 0; end -= PAGE_MAX) {
      const before = room.messages[end - 1].ts + 1;
      this.ask_later({ type: "history", room: room.name, before, limit: Math.min(end, PAGE_MAX) });
    }
  }

  /** @param {Room} room */
  ask_summaries(room) {
    room.are_summaries_due = false;
    const due = room.messages.slice(-this.limits.summaries).filter((message) => !message.has_summary);
    for (const message of due) message.has_summary = true;
    while (due.length > 0) {
      const ids = due.splice(-this.limits.summaries_at_once).map(({ id }) => id);
      this.ask_later({ type: "threads", room: room.name, ids });
    }
  }

  /** @param {Room} room */
  ask_details(room) {
    room.has_members = true;
    this.ask_pages({ type: "room_members", room: room.name, bounded: true }, (page) =>
      this.watch([
        ...room.messages.slice(-this.limits.screenful),
        ...(page?.members ?? []).slice(0, MEMBERS_SHOWN),
      ]),
    );
  }

  /** @param {{ uid: string }[]} shown */
  watch(shown) {
    const users = shown.filter(({ uid }) => this.watched?.has(uid) === false && this.watched.add(uid));
    if (users.length > 0)
      this.ask_later({ type: "find_users", users: users.map(({ uid }) => `=${uid}`), watch: true });
  }

  ask_directory(then = () => {}) {
    this.ask_pages({ type: "directory", bounded: true }, (page) => {
      [this.has_directory, this.watched] = [true, page?.partial ? new Set() : null];
      then();
    });
  }

  // The handlers of the server's frames.

  on_disconnected() {
    [this.count_answers, this.has_counts, this.has_directory] = [0, false, false];
    [this.stale, this.count_all_at, this.recount_from] = [new Set(), Infinity, 0];
    for (const room of this.rooms.values()) [room.phase, room.has_members] = ["out", false];
  }

  /** @param {Frame} frame */
  on_notice(frame) {
    const room = this.rooms.get(frame.room);
    if (room?.since && room.phase === "live" && frame.origin) {
      room.since[frame.origin] = frame.seq;
      room.is_read_due ||= this.is_read_after(frame);
    }
    switch (frame.type) {
      case "new_message":
        this.tally.delivery_ms.push(Date.now() - frame.ts / 1000);
        return room && this.add_message(room, frame);
      case "message_update":
        return room && this.on_update(room, frame);
      case "read":
        this.recount_threads(frame.room);
        return room && this.on_read_elsewhere(room);
      case "expired":
        return (room ? [room] : [...this.rooms.values()]).forEach((one) =>
          this.on_expired(one, frame.before),
        );
      case "mentioned":
        return this.recount(frame.message.room);
      case "thread_called":
      case "threads_changed":
        return this.on_thread_changed(frame.state);
      case "unread_changed":
        if (frame.reply || (frame.only_read && !room?.unread)) return;
        if (!frame.only_read) this.recount_threads(frame.room);
        return this.recount(frame.room);
      case "saved_changed":
      case "retention":
        return this.copy.sync_soon();
      case "gap":
        return this.recount(frame.room);
    }
  }

  /** @type {(frame: Frame) => import("./room.mjs").Message} */
  message_of = ({ id, ts, uid, text, reply_to }) => {
    const is_mention = this.is_named_in(text) || Boolean(reply_to?.startsWith(this.account.uid));
    return { id, ts, uid, is_reply: Boolean(reply_to), is_mention, has_summary: false };
  };

  /** @param {Frame} [state] */
  on_thread_changed(state) {
    this.are_threads_due ||= !state || this.is_asking("followed_threads");
    this.unread_threads = this.unread_threads.filter(({ id }) => id !== state?.id);
    if (state?.unread) this.unread_threads.push({ room: state.room, id: state.id });
  }

  is_named_in(text = "") {
    return text.startsWith(`@${this.account.name} `);
  }

  /**
   * @param {Room} room
   * @param {Frame} frame
   */
  add_message(room, frame) {
    const message = this.message_of(frame);
    room.messages.push(message);
    room.may_have_unread_replies ||= message.is_reply;
    this.note_summary(room, message);
    if (message.uid === this.account.uid) return;
    if (message.is_reply && !this.is_named_in(frame.text)) return;
    room.unread++;
    room.first_unread_ts = Math.min(room.first_unread_ts, message.ts);
    if (message.is_mention) room.mentions++;
  }

  /**
   * @param {Room} room
   * @param {Frame} update
   */
  on_update(room, { id, text, deleted }) {
    const message = room.find(id);
    const is_count_changed =
      deleted || (text !== undefined && this.may_edit_change_count(room, message, text));
    if (room.unread > 0 && is_count_changed) this.recount(room.name);
    if (deleted) this.recount_threads(room.name);
    // Nobody acts on a deleted message.
    if (deleted && message) room.messages.splice(room.messages.indexOf(message), 1);
    if (deleted && message && room === this.shown && this.needs_summary_after_deleting(message))
      this.ask_later({ type: "threads", room: room.name, ids: [id] });
  }

  /** @type {(room: Room, message: import("./room.mjs").Message | undefined, text: string) => boolean} */
  may_edit_change_count(room, message, text) {
    return message
      ? message.is_mention !== this.is_named_in(text)
      : room.mentions > 0 || this.is_named_in(text);
  }

  /** @param {Room} room */
  on_read_elsewhere(room) {
    if (room.unread > 0) this.recount(room.name);
  }

  /** @type {(room: Room, before: number) => void} */
  on_expired(room, before) {
    if (before > room.first_unread_ts) this.recount(room.name);
    this.recount_threads(room.name);
  }

  // The web app and the terminal client differ in these.

  /** @type {(room: Room, answer: Frame) => void} */
  on_joined(_room, _answer) {}

  on_first_counts() {}

  /** @type {(event: Frame) => boolean} Whether an event of the shown room moves the read marker. */
  is_read_after(_event) {
    return true;
  }

  /** @type {(room: Room, message: import("./room.mjs").Message) => void} Notes whether a new message needs `threads`. */
  note_summary(_room, _message) {}

  /** @type {(deleted: import("./room.mjs").Message) => boolean} */
  needs_summary_after_deleting(_deleted) {
    return true;
  }
}
