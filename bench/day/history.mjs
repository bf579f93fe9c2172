// @ts-check
// Builds the data folder of a team with a history, and keeps it for a day.
//
// The rows go straight into the tables of a node's log, because no request can write into the past.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";

import { until } from "../../tests/e2e/support/programs.mjs";
import { open_script } from "./clients/script.mjs";
import { GAP_DAYS, HistoryRows, PASSWORD } from "./history/rows.mjs";
import { inserts } from "./history/sql.mjs";
import { copy_data, with_servers } from "./servers.mjs";
import { ALERT_ROOM, HISTORY_DAYS, MONITOR, Team } from "./team.mjs";
import { calm, now_s } from "./usage.mjs";

/** @typedef {import("./team.mjs").Size} Size */
/** @typedef {import("./team.mjs").Account} Account */
/** @typedef {{ name: string, programs: string, is_previous: boolean }} Version */
/** @typedef {{ team: Team, size: Size, accounts: Record<string, Account>, data: string }} History */

const DAY_MS = 86_400_000;
const INDEXING_MAX_S = 600;

export const RETENTION_DAYS = { keeping_all: HISTORY_DAYS + 30, expiring_a_day: HISTORY_DAYS + GAP_DAYS - 1 };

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
  const folder = join(cache, `${size.people}-people-${size.absent ?? 0}-absent-${size.messages}-messages`);
  const team = new Team(size.people);
  const record_file = join(folder, "record.json");
  let record = existsSync(record_file) ? JSON.parse(readFileSync(record_file, "utf8")) : null;
  if (!record || Date.now() - record.built > DAY_MS || (versions[0].is_previous && !record.is_previous)) {
    rmSync(folder, { recursive: true, force: true });
    const accounts = await make_log(team, size, versions[0].programs, join(folder, "log"));
    record = { built: Date.now(), is_previous: versions[0].is_previous, accounts };
    writeFileSync(record_file, JSON.stringify(record));
  }
  const all = [];
  for (const { programs, is_previous } of versions) {
    const data = join(folder, is_previous ? "previous" : "current");
    const is_new = !existsSync(data);
    if (is_new) copy_data(join(folder, "log"), data);
    await with_servers(programs, async (servers) => {
      const node = await servers.start_node("n1", { data });
      if (is_new) await renew_read_markers(node, team, record.accounts);
      await wait_until_indexed(node, record.accounts);
      await node.stop();
    });
    all.push({ team, size, accounts: record.accounts, data });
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

/**
 * Lets a node create its tables, fills them, and signs everybody in. Returns the accounts.
 *
 * @param {Team} team
 * @param {Size} size
 */
function make_log(team, size, programs, data) {
  return with_servers(programs, async (servers) => {
    await (await servers.start_node("n1", { data })).stop();
    const sqlite = spawn("sqlite3", ["-bail", join(data, "log.sqlite3")], {
      stdio: ["pipe", "ignore", "inherit"],
    });
    Readable.from(statements(new HistoryRows(team, size).all())).pipe(sqlite.stdin);
    const [code] = await once(sqlite, "exit");
    if (code !== 0) throw new Error(`sqlite3 cannot write into ${data}`);
    const node = await servers.start_node("n1", { data });
    const names = [MONITOR, ...team.people.map(({ name }) => name)];
    const accounts = {};
    const sign_in = async () => {
      for (let name; (name = names.pop());) {
        const { session, close } = await open_script(node.address, { name, password: PASSWORD });
        accounts[name] = { name, uid: session.uid, token: session.token };
        close();
      }
    };
    await Promise.all([sign_in(), sign_in()]);
    node.shell("team", "set", "--retention", String(RETENTION_DAYS.keeping_all), "--now", "--yes");
    await wait_until_indexed(node, accounts);
    await node.stop();
    return accounts;
  });
}

/**
 * The written markers have a row for each reboot. A node merges the old rows when a marker is sent, so in life they do not
 * pile up for years. Without this, the measured day would pay for that at once.
 *
 * @param {import("./servers.mjs").Node} node
 * @param {Team} team
 * @param {Record<string, Account>} accounts
 */
async function renew_read_markers(node, team, accounts) {
  for (const { name, rooms } of team.people) {
    const sign_in = () => open_script(node.address, { token: accounts[name].token });
    const script = await until("the node lets people in", sign_in, 60_000);
    for (const room of rooms.filter((room) => room !== ALERT_ROOM)) {
      const { since } = await script.ask({ type: "join", room, limit: 0 });
      await script.ask({ type: "read", room, since });
    }
    script.close();
  }
}

async function wait_until_indexed(node, accounts) {
  if (!(await has_indexed(node, accounts[MONITOR], now_s() + INDEXING_MAX_S)))
    throw new Error(`the node has not indexed ${node.data} within ${INDEXING_MAX_S} s`);
}

/**
 * Yields the SQL that fills a log. Everybody has read everything but the alerts. The facts have no checksums, so the log
 * is left as one that has had no migration, and the node's next start adds them.
 *
 * @param {Iterable<import("./history/sql.mjs").Row>} rows
 */
function* statements(rows) {
  yield `PRAGMA journal_mode = OFF; PRAGMA cache_size = -500000; BEGIN;
    DELETE FROM rooms; DELETE FROM soft_rooms; DELETE FROM meta WHERE key = 'migrations';
    CREATE TABLE IF NOT EXISTS facts (
      oid INTEGER NOT NULL, seq INTEGER NOT NULL, json TEXT NOT NULL, PRIMARY KEY (oid, seq)) WITHOUT ROWID;
    CREATE TEMP TABLE memberships (uid, key); CREATE TEMP TABLE registers (uid, rid, name, seq);\n`;
  yield* inserts(rows);
  // The rows enter in the order of time, so that the tables' pages are as full as a node leaves them. Each kind of soft
  // row takes its revisions from a range of its own.
  yield `
    INSERT OR IGNORE INTO origins (name) SELECT name FROM registers UNION SELECT 'own-rooms';
    INSERT INTO timeline SELECT rid, ts, oid, seq, 0 FROM events WHERE kind = 0 ORDER BY oid, seq;
    INSERT INTO identity SELECT uid, nonce, rid, ts, oid, seq FROM events WHERE kind = 0 ORDER BY oid, seq;
    INSERT INTO updates SELECT uid, nonce, ts, oid, seq, target FROM events WHERE kind = 1 ORDER BY oid, seq;
    UPDATE origins SET identified = coalesce((SELECT max(seq) FROM events WHERE oid = origins.oid), 0);
    INSERT INTO soft_rooms SELECT rid, 1000000 + rid FROM rooms;
    INSERT INTO soft_reads SELECT uid, rid, oid, 1, 2000000 + row_number() OVER ()
      FROM memberships JOIN rooms USING (key) JOIN origins ON name = 'own-rooms';
    INSERT INTO soft_reads SELECT uid, rid, oid, identified, 3000000 + row_number() OVER (ORDER BY oid)
      FROM memberships JOIN rooms USING (key) JOIN (SELECT DISTINCT rid, oid FROM events) USING (rid) JOIN origins USING (oid)
      WHERE key != '${ALERT_ROOM}';
    INSERT OR REPLACE INTO soft_reads SELECT uid, rid, oid, seq, 10000000 + registers.rowid
      FROM registers CROSS JOIN origins USING (name);
    COMMIT; PRAGMA journal_mode = WAL;\n`;
}
