/** Saving and reminders. The terminal client shares the cases. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { TestClient } from "../testClient";
import { only, wireMessage } from "../testFrames";
import { refreshSaved, saveMessage } from "./saving";

type Saving = "unsaved" | "saved" | "reminder";

const { cases } = JSON.parse(
  readFileSync(new URL("../../../../tests/cases/saving.json", import.meta.url), "utf8"),
) as { cases: { before: Saving; later_saved?: number; line: string; after: Saving; says: string }[] };

const PAGE_ENTRIES = 50;

function start(before: Saving, laterSaved = 0): TestClient {
  const client = TestClient.member([wireMessage(1)]);
  const { node } = client;
  for (let n = laterSaved + 1; n > 1; n--) node.saved.push({ message: wireMessage(n), saved_at: n });
  if (before !== "unsaved")
    node.saved.push({ message: wireMessage(1), saved_at: 1, ...(before === "reminder" && { remind_at: 9 }) });
  node.override("saved", ({ type, before = Infinity }) => {
    const entries = node.saved.filter(({ saved_at }) => saved_at < before).slice(0, PAGE_ENTRIES);
    const next = entries[PAGE_ENTRIES - 1]?.saved_at;
    return { type, entries, ...(next && { next }) };
  });
  return client;
}

function savingAtNode(client: TestClient): Saving {
  client.answer();
  const entry = client.node.saved.find(({ message }) => message.id === "bob.1");
  if (!entry) return "unsaved";
  return entry.remind_at ? "reminder" : "saved";
}

test.each(cases)("$line turns $before into $after", ({ before, later_saved, line, after, says }) => {
  const client = start(before, later_saved);
  client.submitText(line, "n1");
  expect(savingAtNode(client)).toBe(after);
  expect(client.toasts().join().toLowerCase()).toContain(says);
});

test.each(["saved", "reminder"] as const)("an outdated menu leaves %s as it is", (before) => {
  const client = start(before);
  client.run(saveMessage, "bob.1");
  expect(savingAtNode(client)).toBe(before);
});

test("the web app asks once for each change which messages are saved", () => {
  const client = start("reminder");
  const asked = () => (client.run(refreshSaved), only("saved", client.answer()).length);
  expect([asked(), asked(), client.state.attention.saved]).toEqual([1, 0, { "bob.1": true }]);
  client.node.saved = [];
  client.receive({ type: "saved_changed" });
  expect([asked(), client.state.attention.saved]).toEqual([1, {}]);
});
