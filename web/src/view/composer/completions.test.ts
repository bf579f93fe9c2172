import { expect, test } from "vitest";
import { TestClient } from "../../machine/testClient";
import { COMMANDS } from "../../protocol/generatedCommands";
import type { Trigger } from "../../text/trigger";
import { COMMANDS_OFFERED_FIRST, findCompletions } from "./completions";

test.each(COMMANDS_OFFERED_FIRST)("/%s, which is offered first, is a command", (name) => {
  expect(COMMANDS.map(({ names }) => names[0])).toContain(name);
});

test.each([
  ["r", "/reply"],
  ["s", "/search"],
  ["a", "/add"],
])("/%s offers %s first", (query, first) => {
  const { state, lobby } = TestClient.inLobby();
  expect(findCompletions(state, lobby, { kind: "command", query } as Trigger, null)[0]?.text).toBe(first);
});
