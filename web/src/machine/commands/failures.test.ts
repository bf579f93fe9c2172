import { expect, test } from "vitest";
import { COMMANDS } from "../../protocol/generatedCommands";
import { CONNECTION_BACK, NO_CONNECTION, OUTCOME_UNKNOWN } from "../model/noAnswer";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { OWN, wireMessage } from "../testFrames";
import { openThread } from "../threads/threads";
import { submitComposer } from "./slashCommands";
import { changeDraft } from "../messages/composer";

/** Each command is tried with all of these, so that most get as far as their request. */
const ARGUMENTS = [
  "",
  "bob",
  "off",
  "1h",
  "30",
  "bob 1h",
  "bob ops",
  "bob member",
  "archive",
  "alarms on",
  "undo",
];

const LINES = COMMANDS.map(({ names }) => `/${names[0]}`);

function start(): TestClient {
  const messages = [OWN, {}].map((fields, at) => wireMessage(at + 1, { room: "ops", ...fields }));
  const client = TestClient.member(messages, { current: "ops" });
  client.receive({ type: "rank", rank: "owner" });
  return client;
}

/** Returns whether the user has to type the command again. A dialog for a change could only report the failure. */
function isLost({ state }: TestClient, line: string): boolean {
  const room = state.rooms.find(({ name }) => name === "ops");
  const hasFailed = [...state.toasts, room?.note].some((said) => said?.tone === "warn");
  const isKept = room?.draft.text.startsWith(line.split(" ")[0] ?? "");
  return (hasFailed || (state.overlay.kind === "change" && state.connection.phase !== "up")) && !isKept;
}

function linesOf(command: string): string[] {
  return ARGUMENTS.map((argument) => `${command} ${argument}`.trim());
}

test.each(LINES)("without a connection, %s works or stays in the composer", (command) => {
  const lost = linesOf(command).filter((line) => {
    const client = start();
    client.loseConnection();
    client.submitText(line, "n1");
    return isLost(client, line);
  });
  expect(lost).toEqual([]);
});

test.each(LINES)("%s returns to the composer if its answer is lost", (command) => {
  const lost = linesOf(command).filter((line) => {
    const client = start();
    client.submitText(line, "n1");
    // This dialog sends the request itself, and gives the command back when it closes.
    if (client.state.overlay.kind === "change") return client.state.overlay.command?.draft.text !== line;
    client.loseConnection();
    return isLost(client, line);
  });
  expect(lost).toEqual([]);
});

test("a change without an answer may have been made, and a question can simply be repeated", () => {
  const notes = ["/status at lunch", "/retain"].map((line) => {
    const client = start();
    client.submitText(line, "n1");
    client.loseConnection();
    return client.room().note?.text;
  });
  expect(notes).toEqual([OUTCOME_UNKNOWN, "The server did not answer. Please try again."]);
});

test.each<[string, (client: TestClient) => void]>([
  ["has typed on", (client) => client.run(changeDraft, "hello")],
  ["is in another room", (client) => client.run(openRoom, "lobby")],
])("a late failure is a toast if the user %s", (_when, goOn) => {
  const client = start();
  client.submitText("/status at lunch", "n1");
  goOn(client);
  const { text } = client.room().draft;
  client.loseConnection();
  expect([client.toasts(), client.room().draft.text]).toEqual([[OUTCOME_UNKNOWN], text]);
});

test("a command that fails in a thread stays there", () => {
  const client = start();
  client.run(openThread, "bob.2");
  client.answer();
  client.loseConnection();
  client.run(changeDraft, "/status at lunch", true);
  client.run(submitComposer, "n1", true);
  expect(client.state.thread).toMatchObject({
    draft: { text: "/status at lunch" },
    note: { text: NO_CONNECTION },
  });
  expect(client.room().draft.text).toBe("");
});

test("a command that has failed offline says when the connection is back, and is not sent by itself", () => {
  const client = start();
  client.loseConnection();
  client.submitText("/status at lunch", "n1");
  expect(client.connect().map(({ type }) => type)).not.toContain("profile");
  expect(client.room()).toMatchObject({
    draft: { text: "/status at lunch" },
    note: { text: CONNECTION_BACK },
  });
});
