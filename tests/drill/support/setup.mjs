// Sets up machines by the lines of docs/SETUP.md.

import assert from "node:assert/strict";

import { DIRECTORY, start_authority } from "./authority.mjs";
import { Machine } from "./machine.mjs";
import { name_server, OFFICE, SHARED_NAME, start_network } from "./network.mjs";
import { note, run, until } from "./processes.mjs";
import { found_team } from "./team.mjs";

export const USUAL_MINUTE_MS = 60_000;

/** Starts the network, and three machines on which the package of this version is installed. */
async function installed_machines({ version = "current", dns_ttl_s, certificate_s = 90 * 86_400 } = {}) {
  await start_network();
  const dns = name_server(dns_ttl_s);
  await start_authority(dns, certificate_s);
  const machines = ["alder", "birch", "cedar"].map((name, at) => new Machine(name, `10.0.0.${at + 1}`));
  for (const machine of machines) await install(machine, version, dns);
  await dns.set(SHARED_NAME, [machines[0].address]);
  return { dns, machines };
}

export async function install(machine, version, dns) {
  await machine.boot();
  await machine.type(`/srv/machine/install ${version}`);
  await dns.set(machine.own_name, [machine.address]);
}

/** Starts the chat on the first machine, with these further settings, and returns its team. */
async function start_first(machine, { node, web }) {
  await machine.configure({
    node: { team: "Acme", listen: "0.0.0.0:9001", "push-allow": [OFFICE], ...node },
    web: {
      https: SHARED_NAME,
      "acme-directory": DIRECTORY,
      ssh: "0.0.0.0:2222",
      "irc-tls": "0.0.0.0:6697",
      ...web,
    },
  });
  await machine.type("systemctl enable --now chat-node chat-web");
  await until(`${machine.name} has a certificate`, () => machine.certificate());
  const [, code] = /#code=(\w+)/.exec(await machine.type("chat invitation create --owner"));
  return found_team(machine, code);
}

/**
 * Sets up a chat on three machines. `minute_ms` shortens the waits of alarms, and the pause between two pushes.
 * `prepare` gets each machine before its services start.
 */
export async function three_machines({ minute_ms = USUAL_MINUTE_MS, prepare, ...installation } = {}) {
  const { dns, machines } = await installed_machines(installation);
  for (const machine of machines) await prepare?.(machine);
  const [first, ...others] = machines;
  const node =
    minute_ms === USUAL_MINUTE_MS
      ? {}
      : { "alarm-minute": `${minute_ms}`, "notify-waits": `room=${minute_ms / 2}` };
  const team = await start_first(first, { node, web: { "own-name": first.own_name } });
  for (const machine of others) {
    await add(machine, first);
    await dns.set(SHARED_NAME, [...(await dns.resolve(SHARED_NAME)), machine.address]);
  }
  await assert_own_certificates(machines);
  for (const machine of machines) {
    await assert_redirect(machine);
    await machine.lists_own_names(machines.map(({ own_name }) => own_name));
  }
  note("three machines serve the chat");
  return { dns, machines, team, minute_ms };
}

export async function add_fourth_machine({ dns, machines }) {
  const machine = new Machine("dogwood", "10.0.0.4");
  await install(machine, "current", dns);
  await add(machine, machines[0]);
  return machine;
}

/** The shared name leads only to other machines until this one has its certificate, so they must pass the check on. */
export async function add(machine, first) {
  const input = await first.type("chat machine export");
  const advice = await machine.type(`chat machine add --own-name ${machine.own_name} - 2>&1`, {
    input,
    deadline_ms: 300_000,
  });
  for (const word of [SHARED_NAME, machine.address, "443"])
    assert.ok(advice.includes(word), `${word}:\n${advice}`);
  await until(`${machine.name} has a certificate`, () => machine.certificate());
}

async function assert_own_certificates(machines) {
  const keys = new Set();
  for (const machine of machines) {
    const shared = await machine.certificate();
    const own = await machine.certificate(machine.own_name);
    assert.equal(shared.fingerprint256, own.fingerprint256);
    const names = shared.subjectAltName.split(", ");
    assert.deepEqual(new Set(names), new Set([`DNS:${SHARED_NAME}`, `DNS:${machine.own_name}`]));
    keys.add(shared.publicKey.export({ type: "spki", format: "pem" }));
  }
  assert.equal(keys.size, machines.length, "each bridge has its own key");
}

async function assert_redirect({ address }) {
  const options = ["-sSo", "/dev/null", "-w", "%{redirect_url}", "--resolve", `${SHARED_NAME}:80:${address}`];
  assert.equal(await run(["curl", ...options, `http://${SHARED_NAME}/`]), `https://${SHARED_NAME}/`);
}
