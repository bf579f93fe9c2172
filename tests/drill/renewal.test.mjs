// A machine is gone for good while its DNS record stays. Certificates last five minutes here.

import assert from "node:assert/strict";
import { test } from "node:test";

import { SHARED_NAME } from "./support/network.mjs";
import { note, until } from "./support/processes.mjs";
import { three_machines } from "./support/setup.mjs";

const CERTIFICATE_S = 300;

test("a dead address fails a renewal until its record is deleted, and its machine can be forgotten", async () => {
  const { dns, machines } = await three_machines({ certificate_s: CERTIFICATE_S });
  const survivors = machines.slice(0, 2);
  const dead = machines[2];
  const addresses = survivors.map(({ address }) => address);
  const serials = () =>
    Promise.all(survivors.map(async (machine) => (await machine.certificate()).serialNumber));
  const doctor = async () => (await survivors[0].try("chat doctor")).stdout.replace(/\s+/g, " ");
  const advice = (name) => `delete the DNS record of ${name} that points to ${dead.address}`;
  const first_serials = await serials();

  await dns.set(SHARED_NAME, [dead.address, ...addresses]);
  await dead.go_silent();
  const names_record = async () => {
    const text = await doctor();
    return text.includes(advice(SHARED_NAME)) || assert.fail(text);
  };
  await until("chat doctor names the record", names_record, CERTIFICATE_S * 1000, 5000);
  note("a renewal has failed, and chat doctor names the record");
  assert.deepEqual(await serials(), first_serials);

  await dns.set(SHARED_NAME, addresses);
  const are_renewed = async () => (await serials()).every((serial) => !first_serials.includes(serial));
  await until("both bridges have new certificates", are_renewed, 240_000, 1000);
  await until("the alarm is over", async () => !(await doctor()).includes("was not renewed"), 60_000, 2000);
  note("both certificates are renewed");

  assert.ok(
    (await survivors[0].own_names_in_web_app()).includes(dead.own_name),
    "a dead machine's name stays listed",
  );
  const answer = await survivors[0].type(`chat machine forget ${dead.name} --yes 2>&1`);
  for (const name of [SHARED_NAME, dead.own_name]) assert.ok(answer.includes(advice(name)), answer);
  const expected = survivors.map(({ own_name }) => own_name);
  for (const machine of survivors) await machine.lists_own_names(expected);
  await until("chat doctor finds no problem", () => survivors[0].type("chat doctor"), 60_000, 2000);
});
