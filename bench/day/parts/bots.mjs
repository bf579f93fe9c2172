// @ts-check
// Bots that edit: a streamed answer, and a status message with a long past.

import { setTimeout as sleep } from "node:timers/promises";

import { stream_answer, update_status } from "../activities.mjs";
import { open_script } from "../clients/script.mjs";
import { on_stage } from "../stage.mjs";
import { at_least_unless, MB } from "../table.mjs";
import { ALERT_ROOM, MONITOR, range } from "../team.mjs";
import { Random } from "../texts.mjs";
import { calm, Meter, now_s } from "../usage.mjs";

const AFTERMATH_MAX_S = 60;
const STREAM_PAUSE_MS = 250;

/** @param {import("../stage.mjs").Subject} subject */
export function bots(subject) {
  return on_stage(subject, async ({ node }) => {
    const monitor = await open_script(node.address, { token: subject.history.accounts[MONITOR].token });
    await monitor.ask({ type: "join", room: ALERT_ROOM, limit: 0 });
    const scene = { monitor, random: new Random(4) };
    const cost = async (label, work) => {
      const meter = new Meter(node);
      await work();
      // The search index waits for a pause.
      await sleep(2000);
      return at_least_unless(await calm([node], now_s() + AFTERMATH_MAX_S), {
        [`${label}: processor time, s`]: meter.cpu_s(),
        [`${label}: written, MB`]: meter.written_bytes() / MB,
      });
    };
    await cost("the first edit after a start, which reads the files once", () => update_status(scene));
    return {
      ...(await cost("a streamed answer of 200 edits", () => stream_answer(scene, STREAM_PAUSE_MS))),
      ...(await cost("ten edits of the status, a second apart", async () => {
        for (const _ of range(10)) await Promise.all([update_status(scene), sleep(1000)]);
      })),
    };
  });
}
