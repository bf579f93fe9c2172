/** Where typed lines go. The terminal client shares the cases. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { ClientFrame, WireMessage } from "../../protocol/frames";
import { changeDraft, chooseDraft } from "../messages/composer";
import { composerRoom, signedName } from "../model/state";
import { setPanel } from "../panels/ui";
import { goToRoom, nearestPlace } from "../rooms/typedNames";
import { TestClient } from "../testClient";
import { errorFrame, only, OWN, updateFrame, wireMessage } from "../testFrames";
import { openThread } from "../threads/threads";
import { submitComposer } from "./slashCommands";
import { commandTarget } from "./targets";

type Line = [author: string, text: string];

function load<T>(name: string): T {
  return JSON.parse(
    readFileSync(new URL(`../../../../tests/cases/${name}.json`, import.meta.url), "utf8"),
  ) as T;
}

const { before, commands, typos } = load<{
  before: Line[];
  commands: { line: string; written: Line[]; deleted?: string; takes: string | null }[];
  typos: { line: string; offers: string | null }[];
}>("targets");

function written([from, text]: Line, at: number): WireMessage {
  return wireMessage(at + 1, { ...(from === "me" ? OWN : { from, uid: from }), text });
}

function start(): TestClient {
  const client = TestClient.member(before.map(written));
  client.node.room("deploys");
  client.listRooms([{ room: "lobby" }, { room: "deploys" }]);
  return client;
}

/** Types at the end of whichever composer is in front. */
function type(client: TestClient, text: string): void {
  const inThread = client.state.thread !== null;
  for (const letter of text)
    client.run(changeDraft, (composerRoom(client.state, inThread)?.draft.text ?? "") + letter, inThread);
}

let nonces = 0;

function enter(client: TestClient, text = ""): void {
  type(client, text);
  client.run(submitComposer, `n${nonces++}`, client.state.thread !== null);
}

test.each(commands)("$line takes $takes", ({ line, written: later, deleted, takes }) => {
  const client = start();
  const idOf = (text?: string | null) => before.map(written).find((one) => one.text === text)?.id;
  type(client, "/");
  later.forEach((one, at) => client.post(at + 10, written(one, at + 9)));
  type(client, line.slice(1));
  expect(commandTarget(client.state, client.lobby)?.id).toBe(idOf(takes ?? deleted));
  if (deleted) client.receive(updateFrame(20, idOf(deleted) ?? "", { deleted: true }));
  client.takeSent();
  enter(client);
  const [taken] = client
    .takeSent()
    .flatMap((one) => ("reply_to" in one ? one.reply_to : "id" in one ? one.id : []));
  expect(taken).toBe(idOf(takes));
});

test.each(typos)("$line creates nothing, and offers $offers", ({ line, offers }) => {
  const client = start();
  enter(client, line);
  const sent = client.answer();
  const { sought } = client.state.roomStates;
  const offered = sought
    ? signedName(nearestPlace(client.state, sought.name) ?? "")
    : client.lobby.note?.text;
  expect(offered).toMatch(offers ?? /^#$/);
  enter(client, "I am resigning");
  expect([...sent, ...client.answer()].filter(({ type }) => type === "send" || type === "join")).toEqual([]);
});

test("a room that the list lacks opens without a question, and words typed ahead follow into a conversation", () => {
  const client = start();
  client.node.room("tea");
  enter(client, "/join tea");
  client.answer();
  expect(client.state.current).toBe("tea");
  enter(client, "/msg bob,lena");
  type(client, "about the");
  client.answer();
  expect([client.room("tea").draft.text, client.room("&bob-lena").draft.text]).toEqual(["", "about the"]);
});

const SCREENS: ((client: TestClient) => unknown)[] = [
  () => undefined,
  (client) => client.run(openThread, "bob.1"),
  ...(["pins", "saved", "threads", "mentions"] as const).map(
    (panel) => (client: TestClient) => client.run(setPanel, panel),
  ),
];
/** Each line or switcher entry, with the room for which the following sentences are meant. */
const WAYS = [
  ["", "lobby"],
  ["/msg bob", "@bob"],
  ["/msg bob,lena", "&bob-lena"],
  ["/join deploys", "deploys"],
  ["depolys", null],
  ["@lnea", "@lnea"],
  ...typos.map(({ line }) => [line, null] as const),
] as const;
const WORDS = "please check back soon fixed delete yes unpin and/or".split(" ");

test("on any screen, sentences go only where they are meant, and remove nothing, while messages arrive and requests fail", () => {
  let seed = 7;
  const pick = <T>(all: readonly T[]): T => all[(seed = (seed * 48271) % 2147483647) % all.length] as T;
  let posted = 0;
  for (let round = 0; round < 200; round++) {
    const [client, [way, meant], sent] = [start(), pick(WAYS), [] as ClientFrame[]];
    const fail = (request: ClientFrame): void => {
      sent.push(request);
      // Only a room that exists can be forbidden.
      const code = request.type === "unread" ? "unavailable" : pick(["unavailable", "forbidden"] as const);
      if (request.re !== undefined) client.receive(errorFrame(code, { re: request.re }));
    };
    pick(SCREENS)(client);
    if (/^[^/]/.test(way)) client.run(goToRoom, way);
    else enter(client, way);
    for (let step = 0; step < 8; step++)
      pick<() => unknown>([
        () => enter(client, `${pick(WORDS)} ${pick(WORDS)}`),
        () => type(client, pick(WORDS)),
        () => client.post(1000 * (step + 1)),
        () => sent.push(...client.answer()),
        () => client.takeSent().forEach(fail),
      ])();
    sent.push(...client.answer());
    posted += only("send", sent).length;
    const isWrong = (one: ClientFrame): boolean =>
      one.type === "send"
        ? one.room.replace("=", "") !== meant
        : ["delete", "unpin", "save", "follow_thread"].includes(one.type);
    expect(sent.filter(isWrong), `round ${round}: ${way}`).toEqual([]);
  }
  expect(posted).toBeGreaterThan(20);
});

const names = load<{
  people: Record<string, string>;
  groups: string[];
  cases: { typed: string; partial?: boolean; sent?: string; asks?: string[] }[];
}>("full-names");

test.each(names.cases)("full names in $typed", ({ typed, partial = false, sent, asks = [] }) => {
  const client = start();
  const { state } = client;
  const people = Object.entries(names.people).map(
    ([name, full_name]) => ({ uid: name, name, full_name, presence: "online" }) as const,
  );
  state.directory = state.directory.updated(people);
  state.attention.groups = names.groups.map((name) => ({ name, members: [] }));
  state.onDemand.lacksPeople = partial;
  enter(client, typed);
  expect(only("send", client.takeSent())[0]?.text).toBe(sent);
  const choices = client.lobby.note?.choices ?? [];
  expect(choices.map(({ draft }) => draft)).toEqual(asks.map((name) => expect.stringContaining(name)));
  for (const { draft } of choices) {
    client.run(chooseDraft, draft);
    enter(client);
  }
  expect(only("send", client.answer())).toHaveLength(asks.length);
});

test("after an edit that names somebody else, /urgent pages them and resolves the first message", () => {
  const own = written(["me", "@bob the shop is down"], 0);
  const client = TestClient.member([own]);
  const first = {
    room: "lobby",
    id: own.id,
    from: "mia",
    text: "",
    people: [],
    since: 0,
    state: "open" as const,
    round: 0,
  };
  client.receive({ type: "urgent_messages", messages: [first] });
  enter(client, "/edit @lena the shop is down");
  expect(client.state.attention.corrected?.added).toEqual(["@lena"]);
  client.node.override("urgent", () => ({ type: "urgent_messages", messages: [] }));
  enter(client, "/urgent");
  expect(client.outbox().at(-1)?.body).toMatchObject({ text: "@lena the shop is down", isUrgent: true });
  expect(only("urgent", client.answer())).toMatchObject([{}, { id: own.id, on: false }]);
});
