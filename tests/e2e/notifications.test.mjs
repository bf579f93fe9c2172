// Tests the web app's notifications and badges: for mentions, in muted rooms and from ignored users.

import { join_as, say } from "./support/browser.mjs";
import { enter, WHILE_TOASTS_LAST } from "./support/page-checks.mjs";
import { article, composer, stage } from "./support/stack.mjs";
import { room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

let on;

test.beforeAll(async ({ browser }) => (on = await stage(browser)));
test.afterAll(async () => on?.close());

const icon = (page) => page.locator('link[rel="icon"]');

test("a mention stays marked until the user has read the room, and a muted room counts nothing else", async () => {
  const story = await on.writer("moa", "marks");
  const page = await join_as(on.browser, `${on.url}#marks`, "nell");
  await say(page, "hello");
  await article(page, "hello").and(page.locator('[data-status="sent"]')).waitFor();
  await enter(page, "elsewhere");
  for (let i = 0; i < 120; i++) await story.send(`and then ${i}`);
  await story.send("@nell, look at this");
  await room_link(page, /marks.*@1 mention of you/).waitFor();
  await expect(page).toHaveTitle(/^\(1\) elsewhere/);
  await expect
    .poll(async () => decodeURIComponent(await icon(page).getAttribute("href")), "the icon has the number")
    .toContain(">1</text>");

  await room_link(page, /marks/).click();
  await article(page, "and then 0").waitFor();
  await page.waitForURL(/#marks$/);
  await page.reload();
  await expect(page).toHaveTitle(/^\(1\) marks/);
  await page.getByRole("button", { name: /\d new messages/ }).click();
  await page.getByRole("button", { name: "Mark as read" }).click();
  await expect(page).toHaveTitle(/^marks/);
  await expect(icon(page)).toHaveAttribute("href", /favicon\.svg$/);

  await page.getByRole("button", { name: "More for this room" }).click();
  for (const key of ["ArrowDown", "Enter"]) await page.keyboard.press(key);
  await page.getByText("Muted marks.").waitFor();
  await room_link(page, /elsewhere/).click();
  await story.send("chatter");
  await story.send("@nell, a question");
  await room_link(page, /marks.*@1 mention of you/).waitFor();
  await expect(page).toHaveTitle(/^\(1\) elsewhere/);
  await expect(room_link(page, /marks/)).not.toContainText("2", { useInnerText: true });
  await say(page, "/mute marks");
  await room_link(page, /marks/).getByTitle("1 mention of you, 2 unread").waitFor();
  story.close();
});

test("messages of an ignored user are hidden and return when ignoring ends", async () => {
  const loud = await on.writer("lars", "crowd");
  const calm = await on.writer("cleo", "crowd");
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
  await room_link(page, /crowd.*1 unread/).waitFor();
  await expect(page).toHaveTitle(/^• aside/);
  await expect(room_link(page, /lars/)).toHaveCount(0);
  await room_link(page, /crowd/).click();
  await article(page, "sense after").waitFor();
  await expect(page.getByText("noise")).toHaveCount(0, WHILE_TOASTS_LAST);

  await composer(page).fill("/ignore lars");
  await page.keyboard.press("Enter");
  await article(page, "noise before").first().waitFor();
  await article(page, "noise after").hover();
  await article(page, "noise after").getByRole("button", { name: "More actions" }).click();
  await page.keyboard.press("ArrowDown");
  await page.getByRole("menuitem", { name: "Ignore lars" }).press("Enter");
  await article(page, "noise after").waitFor({ state: "detached" });
  await expect(composer(page)).toBeFocused();
  for (const one of [loud, calm]) one.close();
});
