// Tests the web app for screen readers, for keyboard users and with reduced motion. `screens.test.mjs` checks each
// screen against the accessibility rules.

import assert from "node:assert/strict";

import { join_as, join_in, say } from "./support/browser.mjs";
import { in_settings, is, type_room } from "./support/page-checks.mjs";
import { article, composer, stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

let chat;
test.beforeAll(async ({ browser }) => (chat = await stage(browser)));
test.afterAll(() => chat?.close());

test("screen readers announce new messages, but not the history", async ({ browser }) => {
  const eve = await chat.writer("eve", "spoken");
  for (const n of [1, 2, 3]) await eve.send(`said before ${n}`);
  const fay = await join_as(browser, chat.url, "fay");
  // From here on, records the texts that a screen reader would announce because they change in a live region.
  await fay.evaluate(() => {
    globalThis.spoken = [];
    const live = (node) => (node.nodeType === Node.TEXT_NODE ? node.parentElement : node)?.closest?.("[aria-live], [role=log], [role=status], [role=alert]");
    new MutationObserver((changes) => {
      for (const { target, addedNodes } of changes)
        for (const node of [target, ...addedNodes]) {
          const region = live(node);
          if (region && region.getAttribute("aria-live") !== "off") globalThis.spoken.push(node.textContent);
        }
    }).observe(document.body, { subtree: true, childList: true, characterData: true });
  });
  await type_room(fay, "spoken");
  await fay.keyboard.press("Enter");
  await article(fay, "said before 3").waitFor();
  await eve.send("said just now");
  await expect
    .poll(() => fay.evaluate(() => globalThis.spoken.some((text) => text.includes("said just now"))), "it is read out")
    .toBe(true);
  const spoken = await fay.evaluate(() => globalThis.spoken.join("\n"));
  assert.ok(!spoken.includes("said before"), spoken);
});

test("the keyboard reaches message actions and never loses the focus; reduced motion stops all animations", async ({ browser }) => {
  const kim = await join_as(browser, `${chat.url}#focus`, "kim", { reducedMotion: "reduce" });
  const lou = await chat.writer("lou", "focus");
  const focus = () => kim.evaluate(() => document.activeElement?.tagName ?? "none");
  const kept = (what) => expect.poll(focus, `the focus is somewhere after ${what}`).not.toBe("BODY");
  for (const text of ["the first", "the second"]) await say(kim, text);
  await kept("sending");
  await article(kim, "the second").and(kim.locator('[data-status="sent"]')).waitFor();

  // Shift+Tab goes from the composer to the newest message, and the up arrow to the one before it.
  await composer(kim).press("Shift+Tab");
  await expect(article(kim, "the second")).toBeFocused();
  await expect(article(kim, "the second")).toHaveAttribute("aria-label", /^kim, \d/);
  await kim.keyboard.press("ArrowUp");
  await article(kim, "the first").getByRole("toolbar", { name: "Actions for this message" }).waitFor();
  await kim.keyboard.press("Tab");
  await kim.keyboard.press("Enter");
  await article(kim, "the first").getByRole("button", { name: "👍 1" }).waitFor();
  await composer(kim).focus();
  await kim.getByRole("toolbar").waitFor({ state: "detached" });

  await composer(kim).press("Shift+Tab");
  await expect(article(kim, "the second"), "the message that had the focus last does not get it again").toBeFocused();
  await kim.getByRole("button", { name: "More actions" }).press("Enter");
  await kim.getByRole("menuitem", { name: "Delete" }).press("Enter");
  await kim.getByRole("button", { name: "Delete permanently" }).press("Enter");
  await kim.getByText("This message was deleted.").waitFor();
  await kept("deleting");
  await type_room(kim, "elsewhere");
  await kim.keyboard.press("Enter");
  await kim.getByRole("heading", { name: "elsewhere" }).waitFor();
  await kept("opening a room");
  await in_settings(kim, (dialog) => dialog.getByLabel("Theme").selectOption("dark"));
  await kept("changing the theme");
  await kim.getByRole("link", { name: "focus" }).click();
  await lou.send("something new");
  await article(kim, "something new").waitFor();
  const moving = await kim.evaluate(() =>
    document
      .getAnimations()
      .filter((animation) => animation.effect.getComputedTiming().activeDuration > 20)
      .map((animation) => animation.effect.target?.outerHTML.slice(0, 100)),
  );
  assert.deepEqual(moving, []);
  const slow = await kim.evaluate(() =>
    [...document.querySelectorAll("*")]
      .map((element) => [element, getComputedStyle(element)])
      .filter(([, style]) => [style.transitionDuration, style.animationDuration].some((times) => times.split(",").some((time) => parseFloat(time) > 0.02)))
      .map(([element]) => element.outerHTML.slice(0, 100)),
  );
  assert.deepEqual(slow, []);
});

test("a mention in another room causes a notification that opens the room", async ({ full_browser }) => {
  const context = await full_browser.newContext({ viewport: { width: 1200, height: 800 }, permissions: ["notifications"] });
  // Records the notifications that the web app shows, and counts its requests for permission to show them.
  await context.addInitScript(() => {
    globalThis.shown = [];
    globalThis.asked = 0;
    globalThis.Notification = class extends Notification {
      static requestPermission() {
        globalThis.asked++;
        return super.requestPermission();
      }
      constructor(title, options) {
        super(title, options);
        globalThis.shown.push(this);
      }
    };
  });
  const page = await join_in(context, `${chat.url}#ops`, "pia");
  await in_settings(page, async (dialog) => {
    const box = dialog.getByRole("checkbox", { name: "Notifications" });
    await expect(box).not.toBeChecked();
    await expect.poll(() => page.evaluate(() => globalThis.asked)).toBe(0);
    await box.click();
    await expect(box).toBeChecked();
  });
  const icon = page.locator('link[rel="icon"]');
  await expect(icon).toHaveAttribute("href", /favicon\.svg$/);

  const quinn = await chat.writer("quinn", "ops");
  await quinn.send("@pia in sight");
  await article(page, "in sight").waitFor();
  await type_room(page, "away");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "away" }).waitFor();
  await quinn.send("nothing for anybody");
  await quinn.send("@pia out of sight");
  const shown = () => page.evaluate(() => globalThis.shown.map(({ title, body, tag }) => ({ title, body, tag })));
  await expect.poll(shown).toEqual([{ title: "quinn in ops", body: "@pia out of sight", tag: `${quinn.uid} ops` }]);
  await expect
    .poll(async () => decodeURIComponent(await icon.getAttribute("href")))
    .toMatch(/^data:image\/svg.*>1<\/text>/);
  await page.evaluate(() => globalThis.shown[0].onclick());
  await page.getByRole("heading", { name: "ops" }).waitFor();
  await expect(icon).toHaveAttribute("href", /favicon\.svg$/);
  await page.reload();
  await is(page, "online");
});
