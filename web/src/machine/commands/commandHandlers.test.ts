import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { COMMANDS, type Command } from "../../protocol/generatedCommands";
import { changeDraft } from "../messages/composer";
import { parseCommand } from "./commandParts";
import { submitComposer } from "./slashCommands";
import { COMMAND_HELP, findCommands } from "./commandHelp";
import { MY_UID, only, wireMessage } from "../testFrames";
import { TestClient } from "../testClient";

interface Case {
  typed: string;
  stray: string;
  web_stray?: string;
  room?: string;
  needs?: string;
}

interface Change {
  typed: string;
  change: object;
  room?: string;
  confirmed?: boolean;
  only?: string;
}

const file = new URL("../../../../tests/cases/commands.json", import.meta.url);
const cases = JSON.parse(readFileSync(file, "utf8")) as { commands: Case[]; changes: Change[] };

/** Returns what a line does in the client that `about_typed` in the cases describes. */
function outcomeOf(line: string, room = "ops") {
  const own = wireMessage(1, { room, uid: MY_UID, from: "mia" });
  const pinned = wireMessage(2, { room, reactions: { "📌": ["bob"] } });
  const client = TestClient.member([own, pinned], { current: room });
  client.receive({ type: "rank", rank: "owner" });
  const members = [
    { name: "mia", uid: MY_UID, manager: true as const },
    { name: "bob", uid: "bob" },
  ];
  if (room !== "ops") client.receive({ type: "user_list_update", room, total: 2, members });
  client.run(changeDraft, line);
  client.answer();
  client.run(submitComposer, "n1");
  const sent = client.takeSent();
  for (const { type, re = 0 } of sent) if (type === "people") client.receive({ type, re, people: [] });
  const { draft, note } = client.room(client.roomNames().includes(room) ? room : "lobby");
  const refusal =
    note?.tone === "warn" && draft.text !== "" && line.startsWith(draft.text) ? note.text : null;
  return { refusal, sent, outbox: client.outbox(), overlay: client.state.overlay };
}

/** These replace the shared cases whose words only the terminal client takes. */
const WEB_CASES: Case[] = [{ typed: "/signout all", stray: "refused" }];

/** A command without words needs no case in the file. */
function caseOf(command: Command): Case {
  const listed = [...WEB_CASES, ...cases.commands].find(
    ({ typed }) => parseCommand(typed).command === command,
  );
  if (listed) return listed;
  const typed = `/${command.names[0]}`;
  if (command.wordsMax > 0) throw new Error(`${typed} needs a case`);
  return { typed, stray: "refused" };
}

test.each(COMMANDS.map(caseOf))(
  "$typed uses further words or refuses them",
  ({ typed, room, needs, stray, web_stray }) => {
    const alone = outcomeOf(typed, room).refusal;
    if (needs === undefined) expect(alone).toBeNull();
    const { refusal, ...results } = outcomeOf(`${typed} zebra quartz`, room);
    const kind = web_stray ?? stray;
    if (kind === "secret") expect(JSON.stringify(results)).not.toContain("zebra");
    else if (kind === "used" && alone !== null) expect(refusal).toBe(alone);
    else if (kind === "used") expect(JSON.stringify(results)).toMatch(/zebra.*quartz/);
    else {
      expect([null, kind === "refused" && alone]).not.toContain(refusal);
      expect(results).toEqual({ sent: [], outbox: [], overlay: { kind: "none" } });
    }
  },
);

/** The commands whose help has only fixed words, such as `[on|off]`, and no placeholder or example. */
const FIXED_WORDS = COMMAND_HELP.filter(([, args]) => !/[A-Z\d]/.test(args)).map(([name, args]) => ({
  name,
  words: Array.from(args.match(/[a-z-]+/g) ?? []),
}));

test.each(FIXED_WORDS)("/$name takes the words of its help, and rejects others", ({ name, words }) => {
  for (const stray of ["banana", "7", "others", "off 7"].filter((word) => !words.includes(word)))
    expect(outcomeOf(`/${name} ${stray}`), stray).toEqual({
      refusal: expect.any(String),
      sent: [],
      outbox: [],
      overlay: { kind: "none" },
    });
  // The chat of these tests is no trial.
  if (name !== "trial")
    for (const word of words) expect(outcomeOf(`/${name} ${word}`).refusal, word).toBeNull();
});

test.each(cases.changes.filter(({ only }) => only === undefined))(
  "$typed only begins its change",
  ({ typed, room, change, confirmed }) => {
    const { overlay, sent } = outcomeOf(typed, room);
    const isEmpty = (value: unknown) => ['""', "[]", "false"].includes(JSON.stringify(value));
    const written = JSON.stringify(overlay, (_, value: unknown) => (isEmpty(value) ? undefined : value));
    const begun = JSON.parse(written.replace(/[=@]bob/, "bob")) as { change: object; isConfirmed?: boolean };
    expect([begun.change, begun.isConfirmed]).toEqual([change, confirmed]);
    expect(sent.filter(({ type }) => type !== "people")).toEqual([]);
  },
);

test.each([
  ["channel", "join"],
  ["keyword", "notify"],
  ["highlight", "notify"],
  ["swap", "oncall"],
  ["escalation", "oncall"],
  ["URL", "link"],
  ["urgent", "page"],
  ["maintenance", "pause"],
  ["snooze", "ack"],
  ["deactivate", "ban"],
  ["/kick", "expel"],
])("the help for %s has /%s", (word, name) => {
  const found = findCommands(word).flatMap(({ commands }) => commands.map(([name]) => name));
  expect(found).toContain(name);
  expect(found.length).toBeLessThan(10);
});

describe("in a room with a message of the user and two of bob", () => {
  const own = `${MY_UID}.1`;
  const start = () => {
    const client = new TestClient();
    client.node.messages = [wireMessage(1, { uid: MY_UID, from: "mia" }), wireMessage(2), wireMessage(3)];
    client.startAsMember();
    return client;
  };

  test.each([
    ["/close", { type: "leave", room: "lobby" }],
    ["/reply yes", { type: "send", text: "yes", reply_to: "bob.3" }],
    ["/react 👍", { type: "react", id: "bob.3", emoji: "👍", on: true }],
    ["/edit better", { type: "edit", id: own, text: "better" }],
    ["/delete", { type: "delete", id: own }],
    ["/follow", { type: "follow_thread", id: "bob.3", on: true }],
    ["/unfollow", { type: "follow_thread", id: "bob.3", on: false }],
    ["/remind 30m", { type: "save", id: "bob.3", remind_at: (1_000_000 + 30 * 60_000) * 1000 }],
    ["/star", { type: "preferences", room: "lobby", favourite: true }],
    ["/mute", { type: "preferences", room: "lobby", muted: true }],
    ["/notify names off", { type: "preferences", bare_names: false }],
    ["/notify urgent off", { type: "preferences", urgent_when_quiet: false }],
    ["/notify alarms on", { type: "preferences", alarms_when_quiet: true }],
    ["/picture off", { type: "set_picture" }],
    ["/away", { type: "away", on: true }],
    ["/msg mia buy milk", { type: "send", room: "@mia", text: "buy milk" }],
  ])("%s sends its request", (line, request) => {
    const client = start();

    client.submitText(line, "n1");
    expect(client.takeSent()).toContainEqual(expect.objectContaining(request));
    expect(client.state.overlay.kind).toBe("none");
  });

  test.each([
    "/remind soon",
    "/urgent",
    "/ack",
    "/resolve",
    "/group nobody",
    "/e s/a/b/",
    "/app revoke cron",
    "/group delete dba",
    "/status lunch --for 1h",
    "/resend",
    "/theme pink",
  ])("%s stays in the composer with a warning", (line) => {
    const client = start();
    client.submitText(line, "n1");
    expect(client.takeSent()).toEqual([]);
    expect([client.lobby.draft.text, client.lobby.note?.tone]).toEqual([line, "warn"]);
  });

  test("/edit alone puts the message into the composer", () => {
    const client = start();
    client.submitText("/edit", "n1");
    expect(client.lobby.draft).toMatchObject({ text: "m1", editing: own, textBeforeEdit: "" });
  });

  test("/delete with a name asks first", () => {
    const client = start();
    client.submitText("/delete bob", "n1");
    expect(client.outbox()).toEqual([]);
    client.run(submitComposer, "n2");
    expect(client.outbox().map(({ body }) => body)).toEqual([
      { kind: "delete", id: "bob.2" },
      { kind: "delete", id: "bob.3" },
    ]);
  });

  test("/save forgets a message that is saved", () => {
    const client = start();
    client.node.saved = [{ message: wireMessage(3), saved_at: 1 }];

    client.submitText("/save", "n1");
    expect(only("save", client.answer())).toMatchObject([{ id: "bob.3", on: false }]);
  });
});

test("without a search, the help leaves out the administration", () => {
  expect(findCommands("").flatMap(({ commands }) => commands.map(([name]) => name))).not.toContain("ban");
});
