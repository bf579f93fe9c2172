import { expect, test } from "vitest";
import { ackResult, ackToken, answerByLink, linkHasPages, takeAckToken } from "./ackLink";
import { TestBrowser } from "./testBrowser";

const PAGE_TOKEN = "uid.device.1.PAGE.mac";

test.each([
  [PAGE_TOKEN, true],
  ["uid.device.1..mac", false],
])("whether the token %s has pages to snooze", (token, hasPages) => {
  takeAckToken(`#ops&ack=${token}`);
  expect(linkHasPages()).toBe(hasPages);
});

test.each([
  [200, "The answer.", ""],
  [403, "Not snoozed. The answer.", PAGE_TOKEN],
  [404, "Not snoozed. The server is too old for this: it needs an upgrade.", PAGE_TOKEN],
])("after a snooze with status %d, the bar says %j, and keeps the token %j", async (status, text, kept) => {
  const browser = new TestBrowser();
  browser.routes["/snooze"] = () => new Response("The answer.", { status });
  takeAckToken(`#ops&ack=${PAGE_TOKEN}`);
  await answerByLink("snooze");
  expect(browser.fetched.at(-1)).toMatchObject({ url: "/snooze", body: PAGE_TOKEN });
  expect([ackResult()?.text, ackToken()]).toEqual([text, kept]);
});
