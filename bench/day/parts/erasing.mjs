// @ts-check
// Edits and deletions of old messages, on a node that does nothing else.

import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";

import { open_script } from "../clients/script.mjs";
import { on_stage } from "../stage.mjs";
import { at_least_unless, MB } from "../table.mjs";
import { HISTORY_DAYS } from "../team.mjs";
import { calm, Meter, now_s } from "../usage.mjs";

/**
 * @typedef {object} Author
 * @property {import("../servers.mjs").Node} node
 * @property {import("../clients/script.mjs").Script} script
 * @property {string} room
 * @property {import("../clients/transports.mjs").Frame[]} messages The author's old ones that are still unchanged.
 */

const ERASING_MAX_S = 90;
const PROBING_MIN_S = 5;
const PROBE_PAUSE_MS = 100;

/** Such a text is long enough to be unique, and short enough to lie in one page of the log. */
const FINDABLE_TEXT = /^[a-z ]{40,300}$/;

const EDIT = { type: "edit", text: "the corrected text" };

/** @type {((author: Author) => Promise<import("../table.mjs").Figures>)[]} */
const STEPS = [
  (author) => cost(author, "the first edit after a start", EDIT),
  (author) => cost(author, "an edit", EDIT),
  (author) => cost(author, "a deletion", { type: "delete" }),
  wait_for_search,
];

/** @param {import("../stage.mjs").Subject} subject */
export function erasing(subject) {
  return on_stage(subject, async ({ node }) => {
    const author = await open_author(node, subject.history);
    const figures = {};
    for (const step of STEPS) Object.assign(figures, await step(author));
    return figures;
  });
}

/**
 * Measures until the former text has left the node's files, and the node is calm.
 *
 * @param {Author} author
 */
async function cost(author, label, request) {
  const change = await prepare_change(author, request);
  const meter = new Meter(author.node);
  const deadline_s = now_s() + ERASING_MAX_S;
  await change.send();
  let has_ended = false;
  while (!has_ended && now_s() < deadline_s)
    has_ended = (await calm([author.node], deadline_s)) && (await change.is_erased());
  return at_least_unless(has_ended, {
    [`${label}: written, MB`]: meter.written_bytes() / MB,
    [`${label}: processor time, s`]: meter.cpu_s(),
  });
}

/**
 * Writes one message after the other during an edit, and searches for each until it is found.
 *
 * @param {Author} author
 */
async function wait_for_search(author) {
  const change = await prepare_change(author, EDIT);
  const began_s = now_s();
  const is_in_time = () => now_s() < began_s + ERASING_MAX_S;
  const is_over = async () => now_s() > began_s + PROBING_MIN_S && (await change.is_erased());
  const is_found = async (query) => (await author.script.ask({ type: "search", query })).messages.length > 0;
  await change.send();
  let longest_s = 0;
  for (let probe = 0; is_in_time() && !(await is_over()); probe++) {
    const text = `probe${probe}x`;
    const sent_s = now_s();
    await author.script.ask({ type: "send", room: author.room, text });
    while (is_in_time() && !(await is_found(text))) await sleep(20);
    longest_s = Math.max(longest_s, now_s() - sent_s);
    await sleep(PROBE_PAUSE_MS);
  }
  return at_least_unless(is_in_time(), {
    "the longest wait until a new message is found meanwhile, s": longest_s,
  });
}

/** @param {Author} author */
async function prepare_change({ node, script, room, messages }, request) {
  const { id, text } = messages.pop() ?? {};
  const is_erased = () =>
    new Promise((resolve) => execFile("grep", ["-rqaF", text, node.data], (end) => resolve(end?.code === 1)));
  if (await is_erased()) throw new Error("the node's files lack the text that is to be erased");
  return { send: () => script.ask({ ...request, room, id }), is_erased };
}

/**
 * Signs the first person in, and finds a message of theirs for each step in the middle of the history.
 *
 * @param {import("../servers.mjs").Node} node
 * @param {import("../history.mjs").History} history
 * @returns {Promise<Author>}
 */
async function open_author(node, { team, accounts }) {
  const { uid, token } = accounts[team.people[0].name];
  const room = team.people[0].rooms[0];
  const script = await open_script(node.address, { token });
  await script.ask({ type: "join", room, limit: 0 });
  const messages = [];
  for (let before = (Date.now() - (HISTORY_DAYS / 2) * 86_400_000) * 1000; messages.length < STEPS.length;) {
    const page = await script.ask({ type: "history", room, before, limit: 200 });
    messages.push(
      ...page.messages.filter((message) => message.uid === uid && FINDABLE_TEXT.test(message.text)),
    );
    before = page.messages[0].ts;
  }
  await calm([node], now_s() + ERASING_MAX_S);
  return { node, script, room, messages };
}
