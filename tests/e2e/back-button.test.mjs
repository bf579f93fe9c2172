// Tests that Back returns to the scroll position, the open thread and the search results.
import { assert_accessible } from "./support/axe.mjs";
import { say } from "./support/browser.mjs";
import { article, composer } from "./support/stack.mjs";
import { empty_team, room_link, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { tap } from "./support/touch.mjs";

async function long_room(browser, on_end, device) {
  const team = await empty_team(browser, on_end);
  const ann = await team.member("ann", "ops", "dev");
  await ann.send("timeout on staging");
  await ann.send("timeout on production");
  for (let n = 0; n < 150; n++) await ann.send(`step ${n}.\n\ncheck`);
  await ann.send("db2 lags behind", { reply_to: (await ann.send("the last step")).id });
  return team.sign_in("ann", device, `${team.url}#ops`);
}

/** Runs `act`, and waits until the web app has added its entry to the history. */
async function step(page, act) {
  const entry = () => page.evaluate(() => history.state.id);
  const before = await entry();
  await act();
  await expect.poll(entry).not.toBe(before);
}

test("Back returns to the same pixel with the thread open, and to search results; Forward leaves again", async ({ browser, on_end }) => {
  const page = await long_room(browser, on_end);
  await page.getByRole("button", { name: "1 reply" }).click();
  await article(page, "db2 lags").waitFor();
  const row = article(page, "step 135.");
  await row.evaluate((element) => element.scrollIntoView({ block: "center" }));
  await expect(row).toBeInViewport();
  const { y } = await row.boundingBox();
  await step(page, () => room_link(page, "dev").click());

  await page.goBack();
  await article(page, "db2 lags").waitFor();
  await expect.poll(async () => Math.abs((await row.boundingBox()).y - y)).toBeLessThan(2);
  await page.goForward();
  await expect(page).toHaveTitle(/^dev/);

  await step(page, () => room_link(page, "ops").click());
  await composer(page).fill("/search production");
  await composer(page).press("Enter");
  const result = page.getByRole("group", { name: "Results" }).getByText("production");
  await result.waitFor();
  await page.keyboard.press("Control+k");
  await page.getByRole("dialog").getByRole("combobox").fill("dev");
  await step(page, () => page.keyboard.press("Enter"));
  await page.goBack();
  await expect(result).toBeVisible();
});

test("Back returns to the same step of a long thread", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const ann = await team.member("ann", "ops", "dev");
  const { id } = await ann.send("the runbook");
  for (let n = 0; n < 40; n++) await ann.send(`step ${n}.\n\ncheck`, { reply_to: id });
  const page = await team.sign_in("ann", undefined, `${team.url}#ops`);
  await page.getByRole("button", { name: "40 replies" }).click();
  await page.getByRole("button", { name: "Unfollow" }).waitFor();
  await expect(article(page, "step 39.")).toBeInViewport();
  const row = article(page, "step 10.");
  await row.evaluate((element) => element.scrollIntoView({ block: "center" }));
  await expect(row).toBeInViewport();
  const { y } = await row.boundingBox();
  await step(page, () => room_link(page, "dev").click());

  await page.goBack();
  await expect.poll(async () => Math.abs((await row.boundingBox()).y - y)).toBeLessThan(2);
});

test("on a phone, Back from a search result returns to the results, and then to the room's end", async ({ browser, on_end }) => {
  const page = await long_room(browser, on_end, TOUCH_PHONE);
  await say(page, "/search timeout -staging");
  const results = page.getByRole("group", { name: "Results" });
  await expect(results.getByRole("status")).toContainText("Left out: staging");
  await assert_accessible(page, "a search with an exclusion");
  await step(page, () => tap(results.getByRole("button")));
  await expect(article(page, "on production")).toBeInViewport();

  await page.goBack();
  await expect(results.getByRole("button")).toContainText("on production");
  await page.goBack();
  await expect(results).toBeHidden();
  await expect(article(page, "the last step")).toBeInViewport();
});
