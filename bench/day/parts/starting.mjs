// @ts-check
// The cost of a node's start: the memory of old urgent alerts, and its traffic with a peer that has nothing new.

import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";

import { has_indexed } from "../history.mjs";
import { with_servers } from "../servers.mjs";
import { at_least_unless, MB, MIB } from "../table.mjs";
import { MONITOR } from "../team.mjs";
import { calm, cpu_s, now_s, own_memory_bytes } from "../usage.mjs";

const EXCHANGE_MAX_S = 300;

/** Other programs on the machine add to it. */
const loopback_bytes = () => Number(/lo:\s*(\d+)/.exec(readFileSync("/proc/net/dev", "utf8"))?.[1]);

/** @param {import("../stage.mjs").Subject} subject */
export function starting({ version, history }) {
  return with_servers(version.programs, async (servers) => {
    const first = await servers.start_node("n1", { copy_of: history.data });
    const start_s = cpu_s(first);
    const memory = own_memory_bytes(first);
    const args = ["--peer", "127.0.0.1:0", "--join", first.peer];
    const settle = async (node) => {
      const deadline_s = now_s() + EXCHANGE_MAX_S;
      return (
        (await has_indexed(node, history.accounts[MONITOR], deadline_s)) && calm([first, node], deadline_s)
      );
    };
    const second = await servers.start_node("n2", { copy_of: history.data, args });
    await settle(second);
    await second.stop();
    const exchanged_at_start = async (label) => {
      const bytes = loopback_bytes();
      const node = await servers.start_node("n2", { args });
      const figures = at_least_unless(await settle(node), { [label]: (loopback_bytes() - bytes) / MB });
      await node.stop();
      return figures;
    };
    const restart = await exchanged_at_start("a restart exchanges, MB");
    simulate_reboot(join(second.data, "log.sqlite3"));
    const reboot = await exchanged_at_start("a reboot exchanges, MB");
    await first.stop();
    const sql = (text) => Number(execFileSync("sqlite3", [join(first.data, "log.sqlite3"), text]));
    const counts = {
      "rows of marks and read markers": sql("SELECT count(*) FROM soft_reads"),
      "resolved urgent alerts": sql("SELECT count(*) FROM facts WHERE instr(json, 'urgent_resolved')"),
    };
    // The accounts come before the alerts, and all later facts depend on those.
    sql(
      `DELETE FROM facts WHERE json ->> 'ts' >= (SELECT min(json ->> 'ts') FROM facts WHERE instr(json, '"urgent"'))`,
    );
    const without_alerts = await servers.start_node("n3", { copy_of: first.data });
    return {
      ...counts,
      "a start: processor time, s": start_s,
      "the alerts' memory, MiB": (memory - own_memory_bytes(without_alerts)) / MIB,
      ...restart,
      ...reboot,
    };
  });
}

/** @param {string} log A stopped node takes the loss of its file in /dev/shm for a reboot. */
function simulate_reboot(log) {
  const { uid, dev, ino } = statSync(log);
  rmSync(`/dev/shm/chat-${uid}/${dev.toString(16)}-${ino.toString(16)}`);
}
