import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { COMMANDS, UNLISTED_COMMANDS } from "./commandTable";
import { submitComposer } from "./slashCommands";
import { COMMAND_HELP } from "./commandHelp";
import { MY_UID, only, wireMessage } from "../testFrames";
import { TestClient } from "../testClient";

interface Case {
  names: string[];
  arguments: string;
  web_arguments?: string;
  in: string[];
  lacking?: Record<string, string>;
}

const file = new URL("../../../../tests/cases/commands.json", import.meta.url);
const cases = JSON.parse(readFileSync(file, "utf8")) as { commands: Case[] };

test("the web app has the commands that the cases say, with their names and arguments", () => {
  const byName = (a: { names: string[] }, b: { names: string[] }) =>
    a.names.join().localeCompare(b.names.join());
  const expected = cases.commands.filter((command) => command.in.includes("web")).sort(byName);
  const actual = [...COMMANDS, ...UNLISTED_COMMANDS].sort(byName);
  expect(actual.map(({ names }) => names)).toEqual(expected.map(({ names }) => names));
  expect(COMMAND_HELP.map(([name]) => name)).toEqual(COMMANDS.map(({ names }) => names[0]));
  for (const [name, args] of COMMAND_HELP) {
    const found = expected.find(({ names }) => names[0] === name);
    expect(args, name).toBe(found?.web_arguments ?? found?.arguments);
  }
});

test("a command that the web app or the terminal lacks has a reason", () => {
  for (const command of cases.commands) {
    const lacking = ["terminal", "web"].filter((client) => !command.in.includes(client));
    expect(Object.keys(command.lacking ?? {}).sort(), command.names[0]).toEqual(lacking);
  }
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
    ["/group @oncall bob, lena", { type: "set_group", name: "oncall", users: ["bob", "lena"] }],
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

  test.each(["/remind soon", "/urgent", "/ack", "/resolve", "/group nobody off", "/resend", "/theme pink"])(
    "%s stays in the composer with a warning",
    (line) => {
      const client = start();
      client.submitText(line, "n1");
      expect(client.takeSent()).toEqual([]);
      expect([client.lobby.draft.text, client.lobby.note?.tone]).toEqual([line, "warn"]);
    },
  );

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
