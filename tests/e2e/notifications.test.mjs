// Tests the page's notifications and badges: for mentions, in muted rooms and from ignored users.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { join_as, room_is_open, say } from "./support/browser.mjs";
import { enter } from "./support/page-checks.mjs";
import { until } from "./support/programs.mjs";
import { article, composer, has_focus, stage } from "./support/stack.mjs";

let on;

before(async () => (on = await stage()));
after(async () => on?.close());

const link = (page, name) => page.getByRole("navigation", { name: "Rooms" }).getByRole("link", { name });
const icon = (page) => page.locator('link[rel="icon"]').getAttribute("href");
const titled = (page, pattern) => until(`the title is ${pattern}`, async () => pattern.test(await page.title()));

test("a mention stays marked until the user has read the room", async () => {
  const story = await on.writer("moa", "marks");
  const page = await join_as(on.browser, `${on.url}#marks`, "nell");
  await say(page, "hello");
  await article(page, "hello").and(page.locator('[data-status="sent"]')).waitFor();
  await enter(page, "elsewhere");
  for (let i = 0; i < 120; i++) await story.send(`and then ${i}`);
  await story.send("@nell, look at this");
  await link(page, /marks.*@1 mention of you/).waitFor();
  await titled(page, /^\(1\) elsewhere/);
  await until("the icon has the number", async () => decodeURIComponent(await icon(page)).includes(">1</text>"));

  await link(page, /marks/).click();
  await article(page, "and then 0").waitFor();
  await page.waitForURL(/#marks$/);
  await page.reload();
  await titled(page, /^\(1\) marks/);
  await page.getByRole("button", { name: /\d new messages/ }).click();
  await titled(page, /^marks/);
  assert.match(await icon(page), /favicon\.svg$/);
  story.close();
  await page.context().close();
});

test("in a muted room only mentions count as unread, even after a reload", async () => {
  const story = await on.writer("olin", "busy");
  const page = await join_as(on.browser, `${on.url}#busy`, "pim");
  await page.getByRole("button", { name: "More for this room" }).click();
  for (const key of ["ArrowDown", "Enter"]) await page.keyboard.press(key);
  await page.getByText("Muted busy.").waitFor();
  await page.reload();
  await room_is_open(page);
  await enter(page, "quiet");
  await story.send("chatter");
  await story.send("@pim, a question");
  await link(page, /busy.*@1 mention of you/).waitFor();
  assert.match(await page.title(), /^\(1\) quiet/);
  assert.ok(!(await link(page, /busy/).innerText()).includes("2"));

  await composer(page).fill("/mute busy");
  await page.keyboard.press("Enter");
  await page.getByTestId("note").getByText("Unmuted busy.").waitFor();
  await link(page, /busy/).getByTitle("1 mention of you, 2 unread").waitFor();
  story.close();
  await page.context().close();
});

test("messages of an ignored user are hidden and return when ignoring ends", async () => {
  const [loud, calm] = [await on.writer("lars", "crowd"), await on.writer("cleo", "crowd")];
  const page = await join_as(on.browser, `${on.url}#crowd`, "quin");
  const { id } = await loud.send("noise before");
  await calm.send("sense before", { reply_to: id });
  await article(page, "noise before").first().waitFor();
  const person = page.getByRole("list", { name: "People" }).getByRole("listitem").filter({ hasText: "lars" });
  await person.hover();
  await person.getByRole("button", { name: /^More for / }).click();
  await page.getByRole("menuitem", { name: "Ignore lars" }).click();
  await page.getByText("noise before").first().waitFor({ state: "detached" });
  await page.getByRole("button", { name: "An earlier thread" }).waitFor();

  await enter(page, "aside");
  await loud.send("@quin noise after");
  await loud.ask({ type: "send", room: "@quin", text: "noise between us" });
  await calm.send("sense after");
  await link(page, /crowd.*1 unread/).waitFor();
  assert.match(await page.title(), /^• aside/);
  assert.equal(await link(page, /lars/).count(), 0);
  await link(page, /crowd/).click();
  await article(page, "sense after").waitFor();
  assert.equal(await page.getByText("noise").count(), 0);

  await composer(page).fill("/ignore lars");
  await page.keyboard.press("Enter");
  await article(page, "noise before").first().waitFor();
  await article(page, "noise after").hover();
  await article(page, "noise after").getByRole("button", { name: "More actions" }).click();
  await page.keyboard.press("ArrowDown");
  await page.getByRole("menuitem", { name: "Ignore lars" }).press("Enter");
  await article(page, "noise after").waitFor({ state: "detached" });
  await until("the composer has the focus", () => has_focus(composer(page)));
  for (const one of [loud, calm]) one.close();
  await page.context().close();
});
