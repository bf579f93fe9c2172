// @ts-check
// Starts three NATS servers with the configuration of docs/SCALE.md, and reads their traffic.

import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { lasting_address, root, until } from "../../tests/e2e/support/programs.mjs";
import { range } from "../day/team.mjs";
import { sum } from "../day/usage.mjs";

const PROGRAM = process.env.NATS_SERVER ?? "/usr/sbin/nats-server";

/** @param {import("../day/servers.mjs").Servers} servers They end the NATS servers too. */
export async function start_nats(servers) {
  const documented = readFileSync(join(root, "docs/SCALE.md"), "utf8").split("```nats\n")[1].split("```")[0];
  const three_addresses = () => Promise.all(range(3).map(lasting_address));
  const clients = await three_addresses();
  const routes = await three_addresses();
  const monitors = await three_addresses();
  const processes = range(3).map((at) => {
    const config = documented
      .replace("nats1", `nats${at + 1}`)
      .replace("listen: 10.0.0.5:4222", `listen: ${clients[at]}`)
      .replace("listen: 10.0.0.5:6222", `listen: ${routes[at]}`)
      .replace("127.0.0.1:8222", monitors[at])
      .replace(/10\.0\.0\.([567]):6222/g, (_, host) => routes[host - 5]);
    if (config.includes("10.0.0.")) throw new Error("docs/SCALE.md has addresses that are unknown here");
    const file = join(servers.space.folder, `nats${at}.conf`);
    writeFileSync(file, config);
    const child = spawn(PROGRAM, ["--config", file], { stdio: "ignore" });
    servers.endings.push(() => child.kill("SIGKILL"));
    return { pid: Number(child.pid) };
  });
  /** @type {() => Promise<any[]>} */
  const reports = () =>
    Promise.all(monitors.map(async (address) => (await fetch(`http://${address}/varz`)).json()));
  await until("the NATS servers are linked", async () =>
    (await reports()).every((report) => report.remotes === 2),
  );
  return {
    processes,
    urls: clients.map((address) => `nats://chat:CHAT-PASSWORD@${address}`),
    traffic_bytes: async () => sum((await reports()).map((report) => report.in_bytes + report.out_bytes)),
  };
}
