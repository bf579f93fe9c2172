// Tests the last step of a page in the web app: its place above dialogs, and its notification's link.

import assert from "node:assert/strict";

import { settings } from "./support/administration.mjs";
import { until } from "./support/programs.mjs";
import { push_service } from "./support/push-service.mjs";
import { DESKTOP, empty_team, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { tap } from "./support/touch.mjs";

async function page_ann(bob, text) {
  const { id } = await bob.send(`@ann ${text}`);
  await bob.ask({ type: "urgent", id });
}

async function states(person) {
  return (await person.ask({ type: "urgent_messages" })).messages.map(({ state }) => state);
}

const acknowledge_button = (page) => page.getByRole("button", { name: "Acknowledge", exact: true });

for (const [name, device] of Object.entries({ desktop: DESKTOP, phone: TOUCH_PHONE })) {
  test(`on a ${name}, a page lies above an open dialog, covers none of it, and is acknowledged there`, async ({ browser, on_end }) => {
    const team = await empty_team(browser, on_end);
    await team.member("ann");
    const bob = await team.member("bob");
    const page = await team.sign_in("ann", device);
    if (device === TOUCH_PHONE) await page.getByRole("button", { name: "Show rooms" }).click();
    await settings(page);
    await page_ann(bob, "the shop is down");

    // A screen reader ignores all that is outside a modal dialog.
    const bar = page.getByRole("dialog").getByRole("alert").filter({ hasText: "the shop is down" });
    await bar.waitFor();
    await until("the dialog begins below the bar", async () => {
      const [above, below] = [await bar.boundingBox(), await page.getByRole("dialog").boundingBox()];
      return above.y + above.height <= below.y && below.y + below.height <= page.viewportSize().height;
    });
    await acknowledge_button(page).click();
    await until("the page is acknowledged", async () => (await states(bob))[0] === "acknowledged");

    await page_ann(bob, "the queue is stuck");
    await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
    if (device === TOUCH_PHONE) await page.getByRole("button", { name: "Show rooms" }).click();
    await acknowledge_button(page).click();
    await until("the second page is acknowledged", async () => (await states(bob))[1] === "acknowledged");
  });
}

test("in a signed-out browser, the link of a page needs one tap, and opening it acknowledges nothing", async ({ browser, on_end }) => {
  const service = await push_service();
  on_end(service.close);
  const team = await empty_team(browser, on_end, { node_args: ["--push-allow", "127.0.0.1", "--notify-waits", "settle=0"] });
  const ann = await team.member("ann");
  const bob = await team.member("bob");
  await ann.ask({ type: "notify_target", kind: "ntfy", url: `${service.origin}/ann`, page: team.url });
  await page_ann(bob, "the shop is down");
  const link = (await service.next()).url.searchParams.get("click");

  const context = await browser.newContext(TOUCH_PHONE);
  on_end(() => context.close());
  const page = await context.newPage();
  await page.goto(link);
  await acknowledge_button(page).waitFor();
  assert.equal(page.url(), `${team.url}#lobby`);
  await page.reload();
  await acknowledge_button(page).waitFor();
  assert.deepEqual(await states(bob), ["open"]);

  await tap(acknowledge_button(page));
  await page.getByText("You have acknowledged 1 page.").waitFor();
  assert.deepEqual(await states(bob), ["acknowledged"]);
  await expect(page.getByText("the shop is down")).toHaveCount(0);

  await page.goto(link.replace("&ack=", "&ack=x"));
  await tap(acknowledge_button(page));
  await page.getByText("Not acknowledged.").waitFor();
  await expect(acknowledge_button(page), "another tap would not help").toHaveCount(0);
});

test("the link of a page snoozes it for 30 minutes, without a sign-in", async ({ browser, on_end }) => {
  const service = await push_service();
  on_end(service.close);
  const team = await empty_team(browser, on_end, { node_args: ["--push-allow", "127.0.0.1", "--notify-waits", "settle=0"] });
  const ann = await team.member("ann");
  const bob = await team.member("bob");
  await ann.ask({ type: "notify_target", kind: "ntfy", url: `${service.origin}/ann`, page: team.url });
  await page_ann(bob, "the shop is down");

  const context = await browser.newContext(TOUCH_PHONE);
  on_end(() => context.close());
  const page = await context.newPage();
  await page.goto((await service.next()).url.searchParams.get("click"));
  await tap(page.getByRole("button", { name: "Snooze for 30 min" }));
  await page.getByText("You have snoozed").waitFor();
  const [{ rings_at, since }] = (await bob.ask({ type: "urgent_messages" })).messages;
  assert.ok(rings_at - since >= 30 * 60e6);
  await expect(acknowledge_button(page)).toHaveCount(0);
});
