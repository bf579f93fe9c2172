// @ts-check
// Clients come and go, six in each second of twelve hours, which are played without pauses. The memory of the node and
// of the bridge has to level off.

import { open_script } from "../clients/script.mjs";
import { has_indexed } from "../history.mjs";
import { on_stage } from "../stage.mjs";
import { MIB } from "../table.mjs";
import { MONITOR, range } from "../team.mjs";
import { message_text, Random, word } from "../texts.mjs";
import { now_s, own_memory_bytes } from "../usage.mjs";

/** The memory is read after the work of so many hours. */
const READINGS = range(13);
const SCRIPTS_PER_SECOND = 5;
/** Together they write more than the caches of the database and of the search index hold. */
const FILLERS = 20;
const MESSAGES_PER_FILLER = 5000;
const INDEXING_MAX_S = 300;

/** @param {import("../stage.mjs").Subject} subject */
export function churn(subject) {
  return on_stage(subject, async ({ node, bridge, crowd }) => {
    await fill_caches(node, subject.history.accounts[MONITOR]);
    const people = crowd({ terminal_share: 0.2 });
    await people.arrive();
    // All write in one room, and read it. Otherwise the unread messages would pile up, and each hour take longer.
    people.show();
    for (const client of people.clients) client.open_room("lobby");
    const random = new Random(0);
    const { token } = subject.history.accounts[MONITOR];
    /** @type {import("../table.mjs").Figures} */
    const figures = {};
    let second = 0;
    for (const hours of READINGS) {
      for (; second < 3600 * hours; second++) {
        const client = people.clients[second % people.clients.length];
        await Promise.all([come_back(client, random), run_scripts(node.address, token)]);
      }
      const [of_node, of_bridge] = [node, bridge].map((program) => own_memory_bytes(program) / MIB);
      console.error(`after ${hours} h: ${of_node.toFixed(1)} and ${of_bridge.toFixed(1)} MiB`);
      figures[`the node after ${hours} h, MiB`] = of_node;
      figures[`the bridge after ${hours} h, MiB`] = of_bridge;
    }
    return figures;
  });
}

/**
 * The clients' own messages would take days to fill the writers' caches, and that growth would look like a leak.
 *
 * @param {import("../servers.mjs").Node} node
 * @param {import("../history.mjs").Account} monitor
 */
async function fill_caches(node, monitor) {
  const fill = async (/** @type {number} */ number) => {
    const room = `filling${number}`;
    const random = new Random(number);
    const script = await open_script(node.address, { name: `filler${number}` });
    await script.ask({ type: "join", room, limit: 0 });
    for (const _ of range(MESSAGES_PER_FILLER))
      await script.ask({ type: "send", room, text: message_text(random, ["nobody"]) });
    script.close();
  };
  await Promise.all(range(FILLERS).map(fill));
  if (!(await has_indexed(node, monitor, now_s() + INDEXING_MAX_S)))
    throw new Error(`the node is still indexing after ${INDEXING_MAX_S} s`);
}

/**
 * @param {import("../clients/client.mjs").Client} client
 * @param {Random} random
 */
async function come_back(client, random) {
  client.restart();
  await client.ready();
  await client.write(`${word(random)} ${word(random)}`);
  await client.search(word(random));
}

/**
 * @param {string} address
 * @param {string} token
 */
function run_scripts(address, token) {
  const run = async () => {
    const script = await open_script(address, { token });
    await script.ask({ type: "unread" });
    script.close();
  };
  return Promise.all(range(SCRIPTS_PER_SECOND).map(run));
}
