// Tests that the clients of `bench/run day` ask what the real page and the real terminal client ask.
//
// A real and a simulated client go through the same story, each on its own copy of one chat. If a step fails after a change
// of a real client, change `bench/day/clients/` too.

import assert from "node:assert/strict";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { open_script } from "../../bench/day/clients/script.mjs";
import { Tally } from "../../bench/day/clients/session.mjs";
import { CLIENT_CLASSES } from "../../bench/day/crowd.mjs";
import { histories, RETENTION_DAYS } from "../../bench/day/history.mjs";
import { Servers } from "../../bench/day/servers.mjs";
import { Random } from "../../bench/day/texts.mjs";
import { program, workspace } from "./support/programs.mjs";
import { real_page, real_terminal } from "./support/recorded-clients.mjs";
import { expect, test } from "./support/test.mjs";

const version = { name: "tested", programs: dirname(program("chat")), is_previous: false };

let cache, history;

test.beforeAll(async () => {
  cache = workspace();
  [history] = await histories({ people: 6, messages: 2000, boots: 60, is_plain: true }, [version], cache.folder);
});
test.afterAll(() => cache.close());

/** A step lasts this long at least, because a client sends a read marker once a second at most. */
const STEP_MS = 1600;

/** How often a client repeats these depends on the order of answers, and on its screen. */
const REPEATED = new Set(["history", "threads", "typing", "read_thread", "followed_threads"]);

/** The page also moves its read marker when its layout changes, and sends it by a timer. So only the totals are compared. */
const READ_MARKERS = ["read", "read_up_to"];

/** Whether the real client sends these depends on the order of answers, on its timers, or on its first visit. */
const UNSTEADY = {
  "a message arrives there": /^unread/,
  "the user writes": /^threads/,
  "the user writes again": /^threads/,
  "the user replies": /^(typing|unread|thread_state|threads)/,
  "it loses its connection": /^unread room1/,
};

/** The terminal client sends `admin` on a node's machine only. */
const IGNORED_FIELDS = new Set(["re", "admin"]);

/** In each step, `client` is the real or the simulated client, and `other` is somebody else. */
const STORY = {
  "it starts": ({ client }) => client.start(),
  "the user opens a room": ({ client }) => client.open_room("room1"),
  "the user opens another room": ({ client }) => client.open_room("room2"),
  "a message arrives there": ({ other }) => other.send("room2", "good morning"),
  "a reply arrives": ({ other }) => other.send("room2", "and again", { reply_to: other.last.id }),
  "the reply is edited": ({ other }) => other.change("edit", { text: "once more" }),
  "the reply gets a reaction": ({ other }) => other.change("react", { emoji: "👍", on: true }),
  "the reply is deleted": ({ other }) => other.change("delete"),
  "an alert arrives": ({ other }) => other.send("alerts", "FIRING"),
  "the alert is edited": ({ other }) => other.change("edit", { text: "RESOLVED" }),
  "a mention arrives in another room": ({ other }) => other.send("room1", "@person0 have a look"),
  "a further message arrives there": ({ other }) => other.send("room1", "never mind"),
  "that message is deleted": ({ other }) => other.change("delete"),
  "the user opens that room": ({ client }) => client.open_room("room1"),
  "the user writes": ({ client }) => client.write("done"),
  "the user edits": ({ client }) => client.edit("and tested twice"),
  "the user reacts": ({ client }) => client.react(),
  "the user deletes": ({ client }) => client.delete(),
  "the user writes again": ({ client }) => client.write("done again"),
  "the user replies": ({ client }) => client.reply("and tested").then(() => sleep(STEP_MS)).then(() => client.close_thread?.()),
  "a reply arrives in the user's thread": ({ other }) => other.answer_user(),
  "the user searches": ({ client }) => client.search("done"),
  "the user looks at the mentions": ({ client }) => client.show_mentions(),
  "old messages expire": ({ node }) => node.shell("team", "set", "--retention", `${RETENTION_DAYS.expiring_a_day}`, "--now", "--yes"),
  "it loses its connection": ({ client }) => (client.lose_connection(), sleep(11_000)),
  "the user opens a room after that": ({ client }) => client.open_room("room2"),
  "a reply arrives in that thread, which is in another room now": ({ other }) => other.answer_user(),
  "nothing happens": () => sleep(22_000),
};

test.describe("the benchmark's clients", () => {
  test("the simulated page asks what the real one asks", ({ browser, on_end }) =>
    compare(on_end, "web", (options) => real_page(browser, options)));
  test("the simulated terminal client asks what the real one asks", ({ on_end }) => compare(on_end, "terminal", real_terminal));
});

async function compare(on_end, kind, open_real) {
  const open_simulated = ({ node, bridge, ...options }) => {
    const { address } = kind === "web" ? bridge : node;
    return new CLIENT_CLASSES[kind]({ ...options, address, random: new Random(1), tally: new Tally() });
  };
  const real = await stage(on_end, open_real);
  const simulated = await stage(on_end, open_simulated);
  const copies = [0, 0];
  const marking_steps = [0, 0];
  for (const [step, act] of Object.entries(STORY)) {
    real.requests.length = simulated.requests.length = 0;
    await Promise.all([act(real), act(simulated)]);
    await sleep(STEP_MS);
    const check = () => assert.deepEqual(shapes(simulated.requests, step), shapes(real.requests, step));
    await test.step(step, () => expect(check).toPass({ timeout: 20_000 }));
    for (const [at, { requests }] of [real, simulated].entries()) {
      copies[at] += requests.filter(({ type, after }) => type === "offline_copy" && !after).length;
      if (requests.some(({ type }) => READ_MARKERS.includes(type))) marking_steps[at]++;
    }
  }
  assert.ok(Math.min(...marking_steps) > Math.max(...marking_steps) / 2, `steps with a read marker: ${marking_steps}`);
  // On a busy machine, the rooms of a start are joined so slowly that the real client asks twice.
  assert.ok(copies[1] > 0 && Math.abs(copies[0] - copies[1]) <= 2, `requests for the offline copy: ${copies}`);
}

/** Starts a chat with a client of the first person, and a session of the second. */
async function stage(on_end, open_client) {
  const servers = new Servers(version.programs);
  on_end(() => servers.close());
  const node = await servers.start_node("n1", { copy_of: history.data });
  const bridge = await servers.start_bridge(node);
  const [{ name }, second] = history.team.people;
  const rooms = ["lobby", ...history.team.rooms];
  const script = await open_script(node.address, { token: history.accounts[second.name].token });
  for (const room of rooms) await script.ask({ type: "join", room, limit: 0 });
  const other = {
    send: async (room, text, more) => (other.last = await script.ask({ type: "send", room, text, ...more })),
    answer_user: async () => {
      const { messages } = await script.ask({ type: "history", room: "room1", limit: 1 });
      await other.send("room1", "thanks", { reply_to: messages[0].id });
    },
    change: (type, more) => script.ask({ type, room: other.last.room, id: other.last.id, ...more }),
  };
  const requests = [];
  const record = (frame) => requests.push(JSON.parse(JSON.stringify(frame)));
  const client = await open_client({ servers, node, bridge, account: history.accounts[name], rooms, record });
  servers.endings.push(() => client.close());
  return { node, client, other, requests };
}

/** Returns the requests without what differs between two runs: each with its room, its fields, and its fixed values. */
function shapes(requests, step) {
  // A timer can fire in any step, and the screen decides on previews, so these count only in the idle step.
  const is_idle = step === "nothing happens";
  const by_timer = ["ping", "offline_copy", "linked_message", ...READ_MARKERS];
  const all = requests
    .filter(({ type }) => is_idle || !by_timer.includes(type))
    .map(({ type, room = "", counts = "", limit, ...fields }) => {
      const names = Object.keys(fields)
        .filter((name) => !IGNORED_FIELDS.has(name))
        .sort();
      const loaded = type === "history" ? "" : (limit ?? "");
      return [type, room, counts, loaded, ...names].filter((part) => part !== "").join(" ");
    });
  const is_repetition = (shape, at) => (is_idle || REPEATED.has(shape.split(" ")[0])) && all.indexOf(shape) < at;
  return all.filter((shape, at) => !is_repetition(shape, at) && !UNSTEADY[step]?.test(shape)).sort();
}
