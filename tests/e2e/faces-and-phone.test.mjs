// Tests profile pictures, the end of a status, a person's card, and what Back and Return do on a phone.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { assert_accessible } from "./support/axe.mjs";
import { say } from "./support/browser.mjs";
import { in_settings } from "./support/page-checks.mjs";
import { article, composer } from "./support/stack.mjs";
import { empty_team, room_link, show_rooms, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { tap } from "./support/touch.mjs";

test("a picture reaches the others, who fetch it once, a click on the author shows the card, and a status gets an end", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const lena = await team.member("lena");
  const ivo = await team.member("ivo");
  await lena.ask({ type: "profile", full_name: "Lena Berg", status: "on call" });
  await lena.send("good morning");
  const own = await team.sign_in("lena");
  const other = await team.sign_in("ivo");
  await say(own, "/picture");
  const choose = (buffer) => own.locator("dialog input[type=file]").setInputFiles({ name: "me.png", mimeType: "image/png", buffer });
  await choose(Buffer.from("no picture"));
  await own.getByText("cannot read this file").waitFor();
  await choose(readFileSync(new URL("../../web/public/icons/icon-512.png", import.meta.url)));
  await own.getByLabel("Zoom").press("ArrowRight");
  await own.getByRole("button", { name: "Save", exact: true }).click();
  const picture = article(other, "good morning").locator(".avatar img");
  await expect(picture).toHaveJSProperty("naturalWidth", 96);

  const requests = [];
  other.on("websocket", (socket) => socket.on("framesent", ({ payload }) => requests.push(payload)));
  await other.reload();
  await picture.click();
  const card = other.getByRole("dialog", { name: "lena" });
  await card.getByText("on call").waitFor();
  await card.getByRole("button", { name: "Write a message" }).click();
  await other.getByRole("heading", { name: "lena", level: 1 }).waitFor();
  assert.deepEqual(requests.filter((frame) => frame.includes('"picture"')), []);

  await article(own, "good morning").focus();
  await own.keyboard.type("hi");
  await expect(composer(own)).toBeFocused();
  await expect(composer(own)).toHaveValue("hi");

  const status_minutes = async () => {
    const { people } = await ivo.ask({ type: "find_users", users: ["lena"] });
    return Math.round((people[0].status_until / 1000 - Date.now()) / 60_000);
  };
  await in_settings(own, async (dialog) => {
    await dialog.getByText("Account", { exact: true }).click();
    await dialog.getByLabel("Clear it").selectOption("in 4 hours");
    await assert_accessible(own, "the end of a status");
    await dialog.getByRole("button", { name: "Save" }).click();
    await expect.poll(status_minutes).toBe(240);
  });
  await ivo.ask({ type: "profile", status: "in the lift" });
  await expect(own.getByText("in the lift")).toBeVisible();
  await ivo.ask({ type: "profile", status: "" });
  await expect(own.getByText("in the lift")).toBeHidden();
});

test("on a phone, Back closes what covers the room, and Return breaks the line", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const maya = await team.member("maya", "incident", "lobby");
  await maya.send("looking", { reply_to: (await maya.send("Why does checkout fail?")).id });
  const page = await team.sign_in("maya", TOUCH_PHONE, `${team.url}#lobby`);
  await show_rooms(page);
  await tap(room_link(page, "incident"));
  await page.waitForURL(/#incident$/);
  const thread = page.getByRole("complementary", { name: "Thread" });
  for (const [button, cover] of [
    ["1 reply", thread],
    ["Show rooms", room_link(page, "lobby")],
  ]) {
    await tap(page.getByRole("button", { name: button }));
    await cover.waitFor();
    await page.goBack();
    await cover.waitFor({ state: "hidden" });
    await expect(page).toHaveURL(/#incident$/);
  }

  await composer(page).pressSequentially("one\ntwo");
  await expect(composer(page)).toHaveValue("one\ntwo");

  // A cover that the user has closed costs no further step back.
  await tap(page.getByRole("button", { name: "1 reply" }));
  await tap(thread.getByRole("button", { name: "Close thread" }));
  await page.evaluate(() => history.back());
  await page.getByRole("heading", { name: "lobby" }).waitFor();
});
