// The drill's network: a switch without an uplink, the office with all clients, and a name server.

import assert from "node:assert/strict";
import { lookup } from "node:dns/promises";
import { rmSync, writeFileSync } from "node:fs";

import { folder, run, start, until } from "./processes.mjs";

export const SHARED_NAME = "chat.example.org";

/** The drill's own namespace. Its address is equally far from each machine's, so resolvers keep the order of records. */
export const OFFICE = "10.0.0.100";

/** Runs `ip` commands in a namespace, or with `null` in the office. */
export const ip = (namespace, ...lines) =>
  run(["ip", ...(namespace ? ["-n", namespace] : []), "-batch", "-"], { input: lines.join("\n") });

/** The switch has a namespace to itself, because Chromium drops its requests when it sees an interface change. */
export async function start_network() {
  await ip(null, "netns add switch");
  await ip("switch", "link add switch type bridge", "link set switch up");
  await plug_in(null, "office", OFFICE);
  rmSync("/etc/resolv.conf", { force: true });
  writeFileSync("/etc/resolv.conf", `nameserver ${OFFICE}\n`);
  writeFileSync("/etc/hosts", "127.0.0.1 localhost\n");
}

export async function plug_in(namespace, port, address) {
  const hardware = `02:00:00:00:00:${Number(address.split(".")[3]).toString(16).padStart(2, "0")}`;
  await ip(
    namespace,
    "link set lo up",
    `link add eth0 address ${hardware} type veth peer name ${port} netns switch`,
    "link set eth0 addrgenmode none",
    `address add ${address}/24 dev eth0`,
    "link set eth0 up",
  );
  await ip("switch", `link set ${port} master switch up`);
}

/** Starts dnsmasq. `set` replaces the records of a name, which the server then gives in this order. */
export function name_server(ttl_s = 300) {
  const file = `${folder("dns")}/records`;
  const records = new Map();
  writeFileSync(file, "");
  const server = start("dnsmasq", [
    ..."dnsmasq --keep-in-foreground --conf-file=/dev/null --pid-file= --user=root --log-facility=-".split(
      " ",
    ),
    ..."--no-resolv --no-hosts --local=/#/ --no-round-robin --bind-interfaces".split(" "),
    `--local-ttl=${ttl_s}`,
    `--listen-address=${OFFICE}`,
    `--addn-hosts=${file}`,
  ]);
  const resolve = async (name) => (await lookup(name, { all: true })).map(({ address }) => address);
  const set = async (name, addresses, { in_any_order = false } = {}) => {
    const arranged = (all) => (in_any_order ? all.toSorted() : all);
    records.set(name, addresses);
    const lines = [...records].flatMap(([name, all]) => all.map((address) => `${address} ${name}\n`));
    writeFileSync(file, lines.join(""));
    await until("dnsmasq has started", () => server.output().includes("read "));
    server.signal("SIGHUP");
    await until(
      `${name} has its records`,
      async () => (assert.deepEqual(arranged(await resolve(name)), arranged(addresses)), true),
      10_000,
    );
  };
  return { set, resolve, go_silent: () => server.signal("SIGSTOP") };
}

/** Lists the office's connections to bridges, each with the bridge's address and the client's port, name and process. */
export async function connections_to_bridges() {
  const filter = "( dport = :443 or dport = :2222 or dport = :6697 )";
  const text = await run(["ss", "-Htnp", "state", "established", filter]);
  const found = text.matchAll(/:(\d+) +([\d.]+):\d+ +users:\(\("([^"]+)",pid=(\d+)/g);
  return [...found].map(([, port, address, program, pid]) => ({ port, address, program, pid }));
}
