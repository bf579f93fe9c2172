// Checks the web app in low windows, above an on-screen keyboard, and in a browser that is too old for it.

import assert from "node:assert/strict";

import { assert_accessible } from "./support/axe.mjs";
import { article, composer } from "./support/stack.mjs";
import { empty_team, room_link, show_rooms, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const PHONE_ON_ITS_SIDE = { ...TOUCH_PHONE, viewport: { width: 844, height: 390 } };
const ZOOMED_TO_400_PERCENT = { viewport: { width: 320, height: 180 } };

/** Counts the elements that the user sees from their top to their bottom. */
const count_in_sight = (elements) =>
  elements.evaluateAll((all) => {
    const is_in_sight = (element) => {
      const { x, width, top, bottom } = element.getBoundingClientRect();
      return [top + 2, bottom - 2].every((y) => element.contains(document.elementFromPoint(x + width / 2, y)));
    };
    return all.filter(is_in_sight).length;
  });

test("a low window shows several rooms, the settings and a long draft", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("maya", "lobby", ...Array.from({ length: 20 }, (_, n) => `room-${n + 10}`));
  for (const device of [PHONE_ON_ITS_SIDE, ZOOMED_TO_400_PERCENT]) {
    const page = await team.sign_in("maya", device);
    await composer(page).fill("line\n".repeat(30));
    await expect(page.getByRole("heading", { level: 1 })).toBeInViewport();
    await expect(page.getByRole("button", { name: "Send", exact: true })).toBeInViewport({ ratio: 1 });

    await show_rooms(page);
    await room_link(page, "room-20").evaluate((link) => link.scrollIntoView({ block: "center" }));
    await expect.poll(() => count_in_sight(room_link(page, "room-"))).toBeGreaterThanOrEqual(5);

    await page.getByRole("button", { name: "Settings" }).click();
    await expect(page.getByRole("button", { name: "General" }), "a screen reader announces a control").toBeFocused();
    await page.getByLabel("Theme").focus();
    await expect(page.getByLabel("Theme")).toBeInViewport({ ratio: 0.99 });
    await assert_accessible(page, "settings in a low window");
  }
});

test("the header, the composer and a dialog stay in the part that an iPhone's keyboard leaves", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("maya");
  const page = await team.sign_in("maya", TOUCH_PHONE);
  const report = (area) =>
    page.evaluate((area) => {
      for (const [name, value] of Object.entries(area)) Object.defineProperty(visualViewport, name, { value, configurable: true });
      visualViewport.dispatchEvent(new Event("resize"));
    }, area);
  const assert_between = async (element, top, bottom) => {
    const { y, height } = await element.boundingBox();
    assert.ok(y >= top && y + height <= bottom, `${element} is at ${y} to ${y + height}`);
  };
  const header = page.getByRole("heading", { level: 1 });

  await report({ offsetTop: 200, height: 400, scale: 1 });
  await assert_between(header, 200, 600);
  await assert_between(composer(page), 200, 600);
  await composer(page).press("Control+/");
  await assert_between(page.getByRole("dialog"), 200, 600);
  await page.keyboard.press("Escape");

  // A pinch zoom moves nothing.
  await report({ offsetTop: 200, height: 422, scale: 2 });
  await assert_between(header, 0, 60);
  await assert_between(composer(page), 700, 844);
});

test("a screen reader gets a message's text, and no character count", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await (await team.member("maya")).send("The **disk** is full");
  const page = await team.sign_in("maya");
  await expect(article(page, "is full")).toHaveAccessibleDescription(/The disk is full/);
  await composer(page).fill("hello");
  await expect(composer(page)).toHaveAccessibleDescription("");
});

test("a browser that cannot parse the script shows which browsers can", async ({ browser, on_end }) => {
  const { url } = await empty_team(browser, on_end);
  const page = await (await browser.newContext()).newPage();
  const notice = page.getByText("This browser is too old");
  await page.route("**/assets/*.js", (route) => route.fulfill({ contentType: "text/javascript", body: "not a script" }));
  await page.goto(url);
  await expect(notice, "a new browser hides it even before its script has run").toBeHidden();

  // An old browser does not know the unit `lh`.
  await page.route("**/assets/*.css", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: (await response.text()).replaceAll("1lh", "1unknown") });
  });
  await page.reload();
  await expect(notice).toBeInViewport({ ratio: 1 });
});
