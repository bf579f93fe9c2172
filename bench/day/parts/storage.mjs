// @ts-check
// The size of a node's data, and what a new node writes until it has them.

import { statSync } from "node:fs";
import { join } from "node:path";

import { open_script } from "../clients/script.mjs";
import { has_indexed } from "../history.mjs";
import { data_bytes } from "../servers.mjs";
import { on_stage } from "../stage.mjs";
import { at_least_unless, MB, MIB } from "../table.mjs";
import { MONITOR } from "../team.mjs";
import { Meter, now_s, peak_memory_bytes, sum } from "../usage.mjs";

const JOINING_MAX_S = 900;

/** @param {import("../stage.mjs").Subject} subject */
export function disk(subject) {
  const { data } = subject.history;
  return on_stage(subject, async ({ servers, node }) => {
    const backup = join(servers.space.folder, "backup");
    node.shell("backup", backup, "--without-secret");
    return {
      "all data, MB": data_bytes(data) / MB,
      "the log": data_bytes(data, "log.") / MB,
      "the search index": data_bytes(data, "search.") / MB,
      "a backup": statSync(backup).size / MB,
    };
  });
}

/** @param {import("../stage.mjs").Subject} subject */
export function joining(subject) {
  const account = subject.history.accounts[MONITOR];
  const events_of = async ({ address }) => {
    const script = await open_script(address, { token: account.token });
    return sum(Object.values((await script.ask({ type: "unread" }).finally(script.close)).since));
  };
  return on_stage(subject, async ({ servers, node }) => {
    const events = await events_of(node);
    const deadline_s = now_s() + JOINING_MAX_S;
    const joiner = await servers.start_node("n2", { args: ["--peer", "127.0.0.1:0", "--join", node.peer] });
    const meter = new Meter(joiner);
    let has_ended = false;
    while (!has_ended && now_s() < deadline_s)
      has_ended = (await has_indexed(joiner, account, deadline_s)) && (await events_of(joiner)) === events;
    return {
      ...at_least_unless(has_ended, {
        "written, MB": meter.written_bytes() / MB,
        "the same, as a multiple of the data": meter.written_bytes() / data_bytes(subject.history.data),
        "processor time, s": meter.cpu_s(),
      }),
      "memory, MiB": peak_memory_bytes(joiner) / MIB,
    };
  });
}
