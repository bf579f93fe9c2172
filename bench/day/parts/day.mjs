// @ts-check
// The whole working day, until everybody has left and the node is calm.

import { on_stage } from "../stage.mjs";
import { at_least_unless, format, MB, MIB } from "../table.mjs";
import { calm, Meter, now_s, peak_memory_bytes, quantile } from "../usage.mjs";
import { play, TERMINAL_SHARE } from "../working-day.mjs";

const DAY_S = 240;
const AFTERMATH_MAX_S = 45;

/** @param {import("../stage.mjs").Subject} subject */
export function day(subject) {
  return on_stage(subject, async ({ node, bridge, crowd }) => {
    const people = crowd({ terminal_share: TERMINAL_SHARE });
    await people.arrive();
    people.show();
    const of_node = new Meter(node);
    const of_bridge = new Meter(bridge);
    const tally = people.count_from_now();
    const sampler = setInterval(() => of_node.sample_threads(), 1000);
    let done;
    let has_ended;
    try {
      done = await play(people, subject.history, node, { share: 1, seconds: DAY_S });
      people.close();
      has_ended = done === 1 && (await calm([node], now_s() + AFTERMATH_MAX_S));
    } finally {
      clearInterval(sampler);
    }
    print_profile(of_node, tally);
    return {
      "activities that were done in time, %": 100 * done,
      ...at_least_unless(has_ended, {
        "processor time of node and bridge, s": of_node.cpu_s() + of_bridge.cpu_s(),
        "of the node alone": of_node.cpu_s(),
        "written, MB": of_node.written_bytes() / MB,
        "sent to clients, MB": tally.received_bytes / MB,
      }),
      "p99 of acknowledgements, ms": quantile(tally.acknowledgement_ms, 0.99),
      "connections that clients drop": tally.dropped,
      "memory of the node, MiB": peak_memory_bytes(node) / MIB,
      "of the bridge": peak_memory_bytes(bridge) / MIB,
    };
  });
}

/**
 * @param {Meter} meter
 * @param {import("../clients/session.mjs").Tally} tally
 */
function print_profile(meter, { requests, refusals }) {
  const threads = meter
    .by_thread()
    .map((one) => `${one.name} ${format(one.cpu_s)} s, ${format(one.bytes / MB)} MB`);
  const listed = (counts) =>
    [...counts].sort((one, other) => other[1] - one[1]).map((entry) => entry.join(" "));
  for (const [what, list] of Object.entries({
    threads,
    requests: listed(requests),
    refused: listed(refusals),
  }))
    if (list.length > 0) console.error(`  ${what}: ${list.join("; ")}`);
}
