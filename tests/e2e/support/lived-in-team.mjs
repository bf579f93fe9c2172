// A made-up team of 12 with a month of messages in 40 rooms, for pictures. maya.lindqvist owns it, and is offline.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run_chat } from "./programs.mjs";
import { empty_team } from "./team.mjs";

const PEOPLE =
  "Maya Lindqvist,Ben Okafor,Noor Haddad,Tom Reilly,Priya Raman,Carlos Mendes,Sam Whitfield,Yuki Tanaka,Lena Berg,Ivo Novak,Ada Mensah,Felix Hartmann".split(",");
const ROOMS = `alerts backend books cust-globex cust-initech data deploys design docs finance frontend general hiring
  incidents infra-db infra-kubernetes-prod infra-kubernetes-staging infra-network launch legal lobby lunch marketing mobile
  music office oncall ops payments product qa random releases research sales security standup support travel website`.split(/\s+/);
const TEXTS = [
  "The export is empty when the date range crosses a month. Probably the time zone again.",
  "Can somebody review the migration before lunch?",
  "4.12.1 is on staging. The smoke tests pass.",
  "I moved the planning to Thursday, 10:00.",
  "`pg_stat_activity` shows 40 idle connections from the old worker.",
  "Globex asks whether we can raise their rate limit for the weekend.",
  "Done, thanks!",
  "The new onboarding is ready for feedback: https://design.example.org/onboarding",
  "I'm out tomorrow afternoon. Lena has the pager.",
  "That explains the spike. I'll add an index.",
  "The certificate renewed by itself last night 🎉",
];
const RUNBOOK = `**Runbook: database failover**
1. Check that the replica is less than 5 s behind.
2. Promote it:
\`\`\`sh
patronictl failover --candidate db2
\`\`\`
3. Update the [status page](https://status.example.org).`;
const MONTH_US = 30 * 86_400e6;
const MESSAGES = 6_000;

export async function lived_in_team(browser, on_end) {
  const team = await empty_team(browser, on_end);
  const people = [];
  for (const full_name of PEOPLE) {
    const name = full_name.toLowerCase().replace(" ", ".");
    const client = await team.member(name, "incidents", ...ROOMS);
    await client.ask({ type: "profile", full_name });
    people.push({ ...client, name });
  }
  team.people("user", "role", people[0].name, "owner");
  team.people("team", "set", "--name", "Northwind");
  import_month(team, people);
  await write_today(people);
  for (const client of [people[0], ...people.slice(8)]) client.close();
  return { ...team, clients: people };
}

function import_month(team, people) {
  const start = Date.now() * 1000 - MONTH_US;
  const messages = Array.from({ length: MESSAGES }, (_, n) => {
    const turn = Math.floor(n / ROOMS.length) + n;
    const { uid, name } = people[turn % people.length];
    const room = ROOMS[n % ROOMS.length];
    const text = TEXTS[turn % TEXTS.length];
    const ts = start + (MONTH_US / MESSAGES) * n;
    return { type: "new_message", room, id: `${uid}.m${n}`, nonce: `m${n}`, from: name, uid, ts, origin: "old-1", seq: n + 1, text };
  });
  const frames = ROOMS.flatMap((room) => [
    { type: "rooms", rooms: [{ room, topic: "", total: 0, private: false, joined: true, last: 0, unread: 0 }] },
    ...messages.filter((message) => message.room === room),
  ]);
  const folder = mkdtempSync(join(tmpdir(), "chat-month-"));
  writeFileSync(join(folder, "month.jsonl"), frames.map((frame) => `${JSON.stringify(frame)}\n`).join(""));
  run_chat(["import", "json", join(folder, "month.jsonl")], team.env());
  rmSync(folder, { recursive: true });
}

async function write_today([maya, ben, noor, tom, priya, carlos, sam]) {
  const react = (client, { id }, emoji) => client.ask({ type: "react", room: "incidents", id, emoji, on: true });
  await tom.ask({ type: "topic", room: "incidents", topic: "Checkout is slow · Noor leads" });
  await noor.ask({ type: "profile", status: "on call" });
  const runbook = await tom.send(RUNBOOK);
  await react(tom, runbook, "📌");
  await maya.ask({ type: "save", id: runbook.id });
  const question = await maya.send("Checkout takes 4 s since the last deploy. Who can look at the database?");
  await ben.send("Me. db1 is at 100 % I/O, so I would fail over to db2.", { reply_to: question.id });
  const doubt = await noor.send("Is the replica up to date?", { reply_to: question.id });
  await tom.send("I'll tell support meanwhile.", { reply_to: question.id });
  await maya.ask({ type: "mark_read" });
  await ben.send("Yes, it is 0.2 s behind.", { reply_to: doubt.id });
  const relief = await noor.send("db2 is the primary now, and checkout is back at **180 ms**.");
  for (const client of [ben, tom, sam]) await react(client, relief, "🎉");
  await priya.send(`@${maya.name} can you update the status page?`);
  for (const [at, room] of ROOMS.entries())
    for (let n = 0; at % 3 === 0 && n <= at % 7; n++) await carlos.send(TEXTS[(at + n) % TEXTS.length], { room });
  for (const room of ["design", "support"]) await sam.send(`@${maya.name} what do you think?`, { room });
  await priya.send("Do you have ten minutes for the report?", { room: `@${maya.name}` });
  await maya.send("Thanks for the quick fix", { room: `@${ben.name}` });
}
