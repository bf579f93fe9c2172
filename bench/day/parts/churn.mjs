// @ts-check
// Clients come and go, six in each second of a working day, which is played without pauses. The memory of the node and
// of the bridge has to level off.

import { open_script } from "../clients/script.mjs";
import { on_stage } from "../stage.mjs";
import { MIB } from "../table.mjs";
import { MONITOR, range } from "../team.mjs";
import { Random, word } from "../texts.mjs";
import { own_memory_bytes } from "../usage.mjs";

/** The memory is read after the work of so many minutes. */
const READINGS = [0, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480];
const SCRIPTS_PER_SECOND = 5;

/** @param {import("../stage.mjs").Subject} subject */
export function churn(subject) {
  return on_stage(subject, async ({ node, bridge, crowd }) => {
    const people = crowd({ terminal_share: 0.2 });
    await people.arrive();
    const random = new Random(0);
    const { token } = subject.history.accounts[MONITOR];
    /** @type {import("../table.mjs").Figures} */
    const figures = {};
    let second = 0;
    for (const minutes of READINGS) {
      for (; second < 60 * minutes; second++) {
        const client = people.clients[second % people.clients.length];
        await Promise.all([come_back(client, random), run_scripts(node.address, token)]);
      }
      const [of_node, of_bridge] = [node, bridge].map((program) => own_memory_bytes(program) / MIB);
      console.error(`after ${minutes} min: ${of_node.toFixed(1)} and ${of_bridge.toFixed(1)} MiB`);
      figures[`the node after ${minutes} min, MiB`] = of_node;
      figures[`the bridge after ${minutes} min, MiB`] = of_bridge;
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
