// @ts-check
// Clients come and go, six in each second of twelve hours, which are played without pauses. The memory of the node and
// of the bridge has to level off.

import { open_script } from "../clients/script.mjs";
import { on_stage } from "../stage.mjs";
import { MIB } from "../table.mjs";
import { MONITOR, range } from "../team.mjs";
import { Random, word } from "../texts.mjs";
import { own_memory_bytes } from "../usage.mjs";

/** The memory is read after the work of so many hours. */
const READINGS = range(13);
const SCRIPTS_PER_SECOND = 5;

/** @param {import("../stage.mjs").Subject} subject */
export function churn(subject) {
  return on_stage(subject, async ({ node, bridge, crowd }) => {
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
