// @ts-check
// The rows of a team's history, as a node stores them: accounts, messages, marks and urgent alerts.

import { blake3 } from "../../files/blake3.mjs";
import {
  ALERT_ROOM,
  HISTORY_DAYS,
  INCIDENT,
  INCIDENT_PEOPLE,
  INCIDENT_ROOM,
  MONITOR,
  range,
  ROOMS_FOR_EACH_PERSON,
  STATUS,
} from "../team.mjs";
import { alert_text, message_text, nonce, Random, streamed_texts, word } from "../texts.mjs";
import { FIRST_ID } from "./sql.mjs";

/** @typedef {Generator<import("./sql.mjs").Row>} Rows */
/** @typedef {{ id: string, ts: number, room: string, people: Set<string> }} Thread */

export const PASSWORD = "rye bread and radishes";
/** It has the cheapest settings, so that thousands of people sign in within seconds. */
const PASSWORD_HASH =
  "$argon2id$v=19$m=8,t=1,p=1$YmVuY2htYXJrc2FsdC4uLg$aUXR8PlQBq99TbQ/Xz0fNCSSJaVwnKJU4yqDrSSOOaE";

/** The history's oldest day lies so many days before the others. So one limit expires just that day while the copy lasts. */
export const GAP_DAYS = 2;

const DAY_US = 86_400_000_000;
const BASE32 = "abcdefghijklmnopqrstuvwxyz234567";
const KINDS = { message: 0, edit: 1 };
const ERASED = " ";

const ALERT_SHARE = 0.1;
const URGENT_SHARE_OF_ALERTS = 0.1;
const REPLY_SHARE = 0.15;
const SAVED_SHARE = 0.05;
const INCIDENT_REPLIES = 1000;
const STREAMED_EDITS = 200;
/** For so many messages, the monitor has edited its status once, and has streamed one answer. */
const MESSAGES_PER = { status_edit: 25, answer: 10_000 };

const key_of = (id) => blake3(id).slice(0, 12);

export class HistoryRows {
  random = new Random(1);
  /** @type {Map<string, string>} */
  uids = new Map();
  /** The position and the time of the last event. */
  place = { oid: FIRST_ID, seq: 0, ts: (Date.now() - 60_000) * 1000 - (HISTORY_DAYS + GAP_DAYS) * DAY_US };
  facts = 0;

  /**
   * @param {import("../team.mjs").Team} team
   * @param {import("../team.mjs").Size} size
   */
  constructor(team, size) {
    this.team = team;
    this.size = size;
    this.origins = range(size.boots).map(() => `n1-${this.random.characters(BASE32, 8)}`);
    const empty = range(Math.round((size.absent ?? 0) * ROOMS_FOR_EACH_PERSON)).map((at) => `spare${at}`);
    this.rids = new Map([...team.rooms, ...empty, "lobby"].map((room, at) => [room, FIRST_ID + at]));
  }

  /** @returns {Rows} */
  *all() {
    for (const [at, name] of this.origins.entries()) yield ["origins (oid, name)", FIRST_ID + at, name];
    for (const [room, rid] of this.rids) yield ["rooms", rid, room];
    yield* this.accounts();
    // Replies have notified followers from the beginning.
    if (!this.size.is_plain)
      yield ["registers", "followedthreads", this.rids.get("lobby"), "mark:at", 2 ** 52 - 1];
    yield* this.messages();
  }

  /** @returns {Rows} */
  *accounts() {
    const absent = range(this.size.absent ?? 0).map((at) => ({ name: `absent${at}`, rooms: [] }));
    for (const { name, rooms } of [{ name: MONITOR, rooms: [] }, ...this.team.people, ...absent]) {
      const uid = this.random.characters(BASE32, 12);
      this.uids.set(name, uid);
      yield* this.fact({ kind: "password", uid, hash: PASSWORD_HASH }, { kind: "name", uid, name });
      yield* this.fact({
        kind: "profile",
        uid,
        full_name: `${word(this.random)} ${word(this.random)} ${name}`,
      });
      for (const room of rooms) yield ["memberships", uid, room];
    }
  }

  /** @returns {Rows} */
  *messages() {
    const {
      random,
      team,
      place,
      size: { messages: count, boots, is_plain },
    } = this;
    const began = place.ts;
    const talk_rooms = team.rooms.slice(1);
    const threads = new Map();
    for (let at = 0; at < count; at++) {
      const days = (at / count) * HISTORY_DAYS;
      const oid = FIRST_ID + Math.floor((at * boots) / count);
      place.ts = Math.max(place.ts, began + Math.round((days < 1 ? days : days + GAP_DAYS) * DAY_US));
      if (oid !== place.oid) [place.oid, place.seq] = [oid, 0];
      if (!is_plain) yield* this.bots_and_incident(at);
      if (random.next() < ALERT_SHARE) {
        yield* this.alert();
        continue;
      }
      const room = random.pick(talk_rooms);
      const thread = random.next() < REPLY_SHARE ? threads.get(room) : undefined;
      threads.set(room, yield* this.talk(room, team.members_of(room), thread));
    }
  }

  /**
   * Writes a message or a reply, and returns its thread. People read the replies in the threads that they follow.
   *
   * @param {string} room
   * @param {string[]} people
   * @param {Thread} [thread]
   * @returns {Generator<import("./sql.mjs").Row, Thread>}
   */
  *talk(room, people, thread) {
    const author = this.random.pick(people);
    const rid = this.rids.get(room);
    const id = yield* this.event(room, author, message_text(this.random, people), { target: thread?.id });
    const { ts } = this.place;
    if (!this.size.is_plain && this.random.next() < SAVED_SHARE) {
      const saved = `0s${this.uids.get(this.random.pick(people))}${key_of(id)}`;
      yield ["registers", saved, rid, "mark:at", ts];
      yield ["registers", saved, rid, "mark:choice", `${(BigInt(Math.floor(ts / 1000)) << 16n) | 1n}`];
    }
    if (!thread) return { id, ts, room, people: new Set([author]) };
    const key = key_of(thread.id);
    for (const name of this.size.is_plain ? [] : thread.people.add(author)) {
      const marks = { at: thread.ts, active: ts, ...(name === author ? {} : { read: ts }) };
      for (const [slot, time] of Object.entries(marks))
        yield ["registers", `0t${this.uids.get(name)}${key}`, rid, `mark:${slot}`, time];
    }
    return thread;
  }

  /** @returns {Rows} */
  *alert() {
    const id = yield* this.event(ALERT_ROOM, MONITOR, alert_text(this.random));
    if (this.size.is_plain || this.random.next() >= URGENT_SHARE_OF_ALERTS) return;
    yield* this.fact({
      kind: "urgent",
      id,
      room: ALERT_ROOM,
      people: [this.uids.get(this.team.people[0].name)],
      since: this.place.ts,
    });
    yield* this.fact({ kind: "urgent_resolved", id });
  }

  /**
   * @param {number} at The number of people's messages so far.
   * @returns {Rows}
   */
  *bots_and_incident(at) {
    const { messages } = this.size;
    if (at % MESSAGES_PER.answer === 0) yield* this.edited(STREAMED_EDITS, streamed_texts(this.random, 1)[0]);
    if (at !== Math.floor(messages * 0.99)) return;
    yield* this.edited(Math.ceil(messages / MESSAGES_PER.status_edit), "all is well", STATUS);
    const room = INCIDENT_ROOM;
    const people = this.team.members_of(INCIDENT_ROOM).slice(0, INCIDENT_PEOPLE);
    const id = yield* this.event(room, MONITOR, "the shop is down", { own_nonce: INCIDENT });
    const thread = { id, ts: this.place.ts, room, people: new Set([MONITOR]) };
    for (const _ of range(INCIDENT_REPLIES)) yield* this.talk(room, people, thread);
  }

  /** @type {(edits: number, text: string, own_nonce?: string) => Rows} */
  *edited(edits, text, own_nonce) {
    const target = yield* this.event(ALERT_ROOM, MONITOR, ERASED, { own_nonce });
    for (const at of range(edits))
      yield* this.event(ALERT_ROOM, MONITOR, at === edits - 1 ? text : ERASED, { target, kind: KINDS.edit });
    const { ts, oid, seq } = this.place;
    yield ["changed", ...target.split("."), ts, oid, seq, 0, ts, oid, seq];
  }

  /** @type {(room: string, name: string, text: string, more?: { target?: string, kind?: number, own_nonce?: string }) => Generator<import("./sql.mjs").Row, string>} */
  *event(
    room,
    name,
    text,
    { target, kind = KINDS.message, own_nonce = nonce(this.random, this.place.ts / 1000) } = {},
  ) {
    const { place } = this;
    const uid = this.uids.get(name);
    yield [
      "events",
      place.oid,
      ++place.seq,
      ++place.ts,
      this.rids.get(room),
      uid,
      name,
      own_nonce,
      kind,
      target,
      text,
      null,
    ];
    return `${uid}.${own_nonce}`;
  }

  /** @type {(...changes: object[]) => Rows} */
  *fact(...changes) {
    const [origin] = this.origins;
    const seq = ++this.facts;
    const fact = {
      origin,
      seq,
      ts: ++this.place.ts,
      knew: seq > 1 ? { [origin]: seq - 1 } : {},
      by: { as: "machine" },
      changes,
    };
    yield ["facts", FIRST_ID, seq, JSON.stringify(fact)];
  }
}
