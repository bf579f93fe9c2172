// @ts-check
// Builds the data folder of a team with a history, and keeps it for a day.
//
// A node makes the accounts. The messages and read markers go straight into the tables of its log, because no request
// can write into the past.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";

import { until } from "../../tests/e2e/support/programs.mjs";
import { open_script } from "./clients/script.mjs";
import { copy_data, with_servers } from "./servers.mjs";
import { ALERT_ROOM, HISTORY_DAYS, MONITOR, range, Team } from "./team.mjs";
import { alert_text, message_text, nonce, Random } from "./texts.mjs";
import { calm, now_s } from "./usage.mjs";

/** @typedef {import("./team.mjs").Size} Size */
/** @typedef {import("./team.mjs").Account} Account */
/** @typedef {{ name: string, programs: string, is_released: boolean }} Version */
/** @typedef {{ team: Team, accounts: Record<string, Account>, data: string }} History */

const DAY_MS = 86_400_000;
const ALERT_SHARE = 0.1;
const REPLY_SHARE = 0.15;
const ROWS_AT_ONCE = 500;
const INDEXING_MAX_S = 600;

/** The history's oldest day lies so many days before the others. So one limit expires just that day while the copy lasts. */
const GAP_DAYS = 2;
export const RETENTION_DAYS = { keeping_all: 365, expiring_a_day: HISTORY_DAYS + GAP_DAYS - 1 };

/**
 * Returns the history of a size for each version, with that version's own indexes. The first version builds the log, so
 * it must be the oldest.
 *
 * @param {Size} size
 * @param {Version[]} versions
 * @param {string} cache The folder that keeps the histories.
 * @returns {Promise<History[]>}
 */
export async function histories(size, versions, cache) {
  const folder = join(cache, `${size.people}-people-${size.messages}-messages`);
  const [team, record_file] = [new Team(size.people), join(folder, "record.json")];
  let record = existsSync(record_file) ? JSON.parse(readFileSync(record_file, "utf8")) : null;
  if (!record || Date.now() - record.built > DAY_MS || (versions[0].is_released && !record.is_released)) {
    rmSync(folder, { recursive: true, force: true });
    const accounts = await make_accounts(team, versions[0].programs, join(folder, "log"));
    await write_log(team, accounts, size, join(folder, "log/log.sqlite3"));
    record = { built: Date.now(), is_released: versions[0].is_released, accounts };
    writeFileSync(record_file, JSON.stringify(record));
  }
  const all = [];
  for (const { programs, is_released } of versions) {
    const data = join(folder, is_released ? "released" : "current");
    if (!existsSync(data)) copy_data(join(folder, "log"), data);
    await with_servers(programs, async (servers) => {
      const node = await servers.start_node("n1", { data });
      const is_done = await has_indexed(node, record.accounts[MONITOR], now_s() + INDEXING_MAX_S);
      if (!is_done) throw new Error(`${programs} has not indexed ${data} within ${INDEXING_MAX_S} s`);
      await node.stop();
    });
    all.push({ team, accounts: record.accounts, data });
  }
  return all;
}

/**
 * Waits until a node has indexed its log, and is calm. Returns false if it is not by the deadline.
 *
 * @param {import("./servers.mjs").Node} node
 * @param {Account} account
 * @param {number} deadline_s
 */
export async function has_indexed(node, { token }, deadline_s) {
  const script = await until("the node lets people in", () => open_script(node.address, { token }), 60_000);
  try {
    await script.ask({ type: "join", room: ALERT_ROOM, limit: 0 });
    while (await calm([node], deadline_s)) {
      const search = () => script.ask({ type: "search", query: "nowhere", room: ALERT_ROOM });
      const { indexed = true } = await until("the node opens its index", search, 60_000);
      if (indexed) return true;
    }
    return false;
  } finally {
    script.close();
  }
}

/** @param {Team} team */
function make_accounts(team, programs, data) {
  return with_servers(programs, async (servers) => {
    const node = await servers.start_node("n1", { data });
    const [names, accounts] = [[MONITOR, ...team.people.map(({ name }) => name)], {}];
    const register = async () => {
      for (let name; (name = names.shift());) {
        const script = await open_script(node.address, { name });
        const { uid, token } = await script.ask({ type: "password", new: "rye bread and radishes" });
        await script.ask({ type: "profile", full_name: `Full Name of ${name}` });
        if (name === MONITOR) await script.ask({ type: "join", room: "lobby" });
        accounts[name] = { name, uid, token };
        script.close();
      }
    };
    await Promise.all([register(), register()]);
    node.shell("retention", String(RETENTION_DAYS.keeping_all), "--now");
    await node.stop();
    return accounts;
  });
}

/**
 * @param {Team} team
 * @param {Record<string, Account>} accounts
 */
async function write_log(team, accounts, size, file) {
  const sqlite = spawn("sqlite3", ["-bail", file], { stdio: ["pipe", "ignore", "inherit"] });
  Readable.from(statements(team, accounts, size.boots, messages(team, accounts, size))).pipe(sqlite.stdin);
  const [code] = await once(sqlite, "exit");
  if (code !== 0) throw new Error(`sqlite3 cannot write ${file}`);
}

/** The numbers of the history's origins and rooms begin here, behind those that the node has given. */
const FIRST_ID = 100;

const row = (...values) =>
  `(${values.map((value) => (typeof value === "string" ? `'${value}'` : `${value}`))})`;

/**
 * Yields the rows of the table `events`, oldest first. Each boot begins an origin.
 *
 * @param {Team} team
 * @param {Record<string, Account>} accounts
 * @param {Size} size
 */
function* messages(team, accounts, { messages: count, boots }) {
  const [random, end_ms, last_id] = [new Random(1), Date.now() - 60_000, new Map()];
  const [talk_rooms, of_a_boot] = [team.rooms.slice(1), Math.ceil(count / boots)];
  const room_ids = new Map(team.rooms.map((room, at) => [room, FIRST_ID + at]));
  for (let at = 0; at < count; at++) {
    const days = (1 - at / count) * HISTORY_DAYS;
    const ms = end_ms - (days > HISTORY_DAYS - 1 ? days + GAP_DAYS : days) * DAY_MS;
    const is_alert = random.next() < ALERT_SHARE;
    const room = is_alert ? ALERT_ROOM : random.pick(talk_rooms);
    const members = team.members_of(room);
    const { uid, name } = accounts[is_alert ? MONITOR : random.pick(members)];
    const text = is_alert ? alert_text(random) : message_text(random, members);
    const reply_to = (!is_alert && random.next() < REPLY_SHARE && last_id.get(room)) || null;
    const own_nonce = nonce(random, ms);
    last_id.set(room, `${uid}.${own_nonce}`);
    const place = [FIRST_ID + Math.floor(at / of_a_boot), (at % of_a_boot) + 1, Math.round(ms * 1000)];
    yield row(...place, room_ids.get(room), uid, name, own_nonce, 0, reply_to, text, null);
  }
}

/**
 * Yields the SQL that fills a log. Everybody has read everything but the alerts.
 *
 * @param {Team} team
 * @param {Record<string, Account>} accounts
 * @param {number} boots
 * @param {Iterable<string>} events
 */
function* statements(team, accounts, boots, events) {
  const random = new Random(2);
  const origin = (boot) =>
    row(FIRST_ID + boot, `n1-${random.characters("abcdefghijklmnopqrstuvwxyz234567", 8)}`);
  const memberships = team.people.flatMap(({ name, rooms }) =>
    rooms.map((room) => row(accounts[name].uid, room)),
  );
  yield `PRAGMA journal_mode = OFF; PRAGMA cache_size = -500000; BEGIN;
    INSERT INTO origins (oid, name) VALUES ${range(boots).map(origin)};
    INSERT OR IGNORE INTO origins (name) VALUES ('own-rooms');
    INSERT INTO rooms VALUES ${team.rooms.map((room, at) => row(FIRST_ID + at, room))};
    CREATE TEMP TABLE memberships (uid, key); INSERT INTO memberships VALUES ${memberships};\n`;
  const batch = [];
  for (const event of events)
    if (batch.push(event) === ROWS_AT_ONCE) yield `INSERT INTO events VALUES ${batch.splice(0)};\n`;
  if (batch.length > 0) yield `INSERT INTO events VALUES ${batch};\n`;
  // The rows enter in the order of time, so that the tables' pages are as full as a node leaves them. Each kind of soft
  // row takes its revisions from a range of its own.
  yield `
    INSERT INTO timeline SELECT rid, ts, oid, seq, 0 FROM events ORDER BY oid, seq;
    INSERT INTO identity SELECT uid, nonce, rid, ts, oid, seq FROM events ORDER BY oid, seq;
    UPDATE origins SET identified = coalesce((SELECT max(seq) FROM events WHERE oid = origins.oid), 0);
    INSERT INTO soft_rooms SELECT rid, 1000000 + rid FROM rooms WHERE rid >= ${FIRST_ID};
    INSERT INTO soft_reads SELECT uid, rid, oid, 1, 2000000 + row_number() OVER ()
      FROM memberships JOIN rooms USING (key) JOIN origins ON name = 'own-rooms';
    INSERT INTO soft_reads SELECT uid, rid, oid, identified, 3000000 + row_number() OVER (ORDER BY oid)
      FROM memberships JOIN rooms USING (key) JOIN (SELECT DISTINCT rid, oid FROM events) USING (rid) JOIN origins USING (oid)
      WHERE key != '${ALERT_ROOM}';
    COMMIT; PRAGMA journal_mode = WAL;\n`;
}
