import { expect, test } from "vitest";
import { withEmoji } from "../../text/emojiNames";
import { submitComposer } from "../commands/slashCommands";
import { TestClient } from "../testClient";
import { OWN, wireMessage } from "../testFrames";
import { changeDraft } from "./composer";
import { editLastMessage } from "./editing";
import { EMOJI_WAIT_MS } from "./emojiConversion";
import { onEmojiNamesLoaded } from "./outbox";

const start = () => TestClient.member([wireMessage(1, OWN), wireMessage(2)]);

function submit(client: TestClient, text: string, nonce = "n1"): void {
  client.run(changeDraft, text);
  client.run(submitComposer, nonce);
}

/** Lets the node answer, and returns the texts that it has got. */
function sentTexts(client: TestClient): string[] {
  return client
    .answer(client.takeSent(), ["urgent"])
    .flatMap((frame) => (frame.type === "send" || frame.type === "edit" ? frame.text : []));
}

test("the table is loaded once, when a draft first has a name", () => {
  const client = start();
  const loads = (text: string) =>
    client.run(changeDraft, text).some(({ type }) => type === "load_emoji_names");
  expect(["at 12:30:45", "done :tada:", "done :tada: now"].map(loads)).toEqual([false, true, false]);
});

test.each(["", "/me ", "/reply ", "/urgent @bob ", "/msg bob ", "/edit "])(
  "%jdone :tada: is converted",
  (command) => {
    const client = start();
    client.run(onEmojiNamesLoaded, withEmoji);
    submit(client, `${command}done :tada:`);
    expect(sentTexts(client)).toEqual([expect.stringContaining("done 🎉")]);
  },
);

test("an edit waits for the table too", () => {
  const client = start();
  client.run(editLastMessage);
  submit(client, "hm :thinking_face:");
  client.run(onEmojiNamesLoaded, withEmoji);
  expect(sentTexts(client)).toEqual(["hm 🤔"]);
});

test("a message that comes before the table is saved at once, and keeps its place", () => {
  const client = start();
  submit(client, "first :tada:");
  expect(client.effects.map(({ type }) => type)).toContain("save_outbox_entry");
  submit(client, "second", "n2");
  expect(sentTexts(client)).toEqual([]);
  client.run(onEmojiNamesLoaded, withEmoji);
  expect(client.state.rooms[0]?.timeline.at(-2)).toMatchObject({ text: "first 🎉", status: "pending" });
  expect(sentTexts(client)).toEqual(["first 🎉", "second"]);
});

test("a slow table delays a message only briefly, and does not change it afterwards", () => {
  const client = start();
  submit(client, "done :tada:");
  client.advance(EMOJI_WAIT_MS);
  client.run(onEmojiNamesLoaded, withEmoji);
  expect(client.state.outbox[0]?.body).toMatchObject({ text: "done :tada:" });
  expect(sentTexts(client)).toEqual(["done :tada:"]);
});

test("a table that fails to load delays nothing", () => {
  const client = start();
  submit(client, "done :tada:");
  const effects = client.run(onEmojiNamesLoaded, null);
  expect(effects.map(({ type }) => type)).not.toContain("load_emoji_names");
  expect(sentTexts(client)).toEqual(["done :tada:"]);
});
