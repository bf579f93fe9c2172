// @ts-check
// An edit and a deletion of an old message, each on a node that does nothing else.

import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";

import { open_script } from "../clients/script.mjs";
import { on_stage } from "../stage.mjs";
import { at_least_unless, MB } from "../table.mjs";
import { calm, Meter, now_s } from "../usage.mjs";

const ERASING_MAX_S = 90;
const PROBING_MIN_S = 5;
const PROBE_PAUSE_MS = 100;

const EDIT = { type: "edit", text: "the corrected text" };

/** @param {import("../stage.mjs").Subject} subject */
export async function erasing(subject) {
  return {
    ...(await cost(subject, "an edit", EDIT)),
    ...(await cost(subject, "a deletion", { type: "delete" })),
    ...(await wait_for_search(subject)),
  };
}

/** Measures until the former text has left the node's files, and the node is calm. */
function cost(subject, label, change) {
  return with_author(subject, async ({ node, author, place, is_erased }) => {
    const [meter, deadline_s] = [new Meter(node), now_s() + ERASING_MAX_S];
    await author.ask({ ...change, ...place });
    let has_ended = false;
    while (!has_ended && now_s() < deadline_s)
      has_ended = (await calm([node], deadline_s)) && (await is_erased());
    return at_least_unless(has_ended, {
      [`${label}: written, MB`]: meter.written_bytes() / MB,
      [`${label}: processor time, s`]: meter.cpu_s(),
    });
  });
}

/** Writes one message after the other during an edit, and searches for each until it is found. */
function wait_for_search(subject) {
  return with_author(subject, async ({ author, place, is_erased }) => {
    const began_s = now_s();
    const is_in_time = () => now_s() < began_s + ERASING_MAX_S;
    await author.ask({ ...EDIT, ...place });
    let longest_s = 0;
    for (
      let probe = 0;
      is_in_time() && (now_s() < began_s + PROBING_MIN_S || !(await is_erased()));
      probe++
    ) {
      const [text, sent_s] = [`probe${probe}x`, now_s()];
      await author.ask({ type: "send", room: place.room, text });
      while (is_in_time() && (await author.ask({ type: "search", query: text })).messages.length === 0)
        await sleep(20);
      longest_s = Math.max(longest_s, now_s() - sent_s);
      await sleep(PROBE_PAUSE_MS);
    }
    return at_least_unless(is_in_time(), {
      "the longest wait until a new message is found meanwhile, s": longest_s,
    });
  });
}

/** @param {import("../stage.mjs").Subject} subject */
function with_author(subject, work) {
  const { team, accounts, needle } = subject.history;
  return on_stage(subject, async ({ node }) => {
    const author = await open_script(node.address, { token: accounts[team.people[0].name].token });
    await author.ask({ type: "join", room: needle.room, limit: 0 });
    const is_erased = () =>
      new Promise((resolve) =>
        execFile("grep", ["-rqaF", needle.word, node.data], (end) => resolve(end?.code === 1)),
      );
    if (await is_erased()) throw new Error("the history lacks the message that is to be erased");
    await calm([node], now_s() + ERASING_MAX_S);
    return work({ node, author, place: { room: needle.room, id: needle.id }, is_erased });
  });
}
