import { expect, test } from "vitest";
import * as signs from "../../machine/model/reactionSigns";
import type { Message } from "../../machine/model/state";
import { TestClient } from "../../machine/testClient";
import { wireMessage } from "../../machine/testFrames";
import { reactionEffect } from "./reactionEffect";

function effectOn(changes: Partial<Message>, emoji: string): string | undefined {
  const client = TestClient.member([wireMessage(1)]);
  return reactionEffect(client.state, { ...(client.messages()[0] as Message), ...changes }, emoji);
}

test.each(Object.values(signs))("%s says what it does to a page in a thread", (sign) => {
  expect(effectOn({ replyTo: "first", reactions: { "🚨": ["bob"] } }, sign)).toBeDefined();
});

test.each([
  ["👍", {}, undefined],
  ["✅", {}, undefined],
  ["🚨", {}, undefined],
  ["📌", {}, "Pin for everybody"],
  ["📌", { "📌": ["mia"] }, "Remove your pin"],
  ["✅", { "🚨": ["bob"] }, "Acknowledge the page"],
  ["✅", { "🚨": ["bob"], "✅": ["mia"] }, "Take back your acknowledgement"],
  ["✅", { "🚨": ["bob"], "✅": ["lena"] }, undefined],
])("%s on bob's message with %j: %s", (emoji, reactions, effect) => {
  expect(effectOn({ reactions }, emoji)).toBe(effect);
});
