// Links to files in a real browser.

import { join_as } from "./support/browser.mjs";
import { stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

let chat;
test.beforeAll(async ({ browser }) => (chat = await stage(browser)));
test.afterAll(() => chat?.close());

/** Sends a file, and returns the address in its link. */
async function send_file(room, name, body) {
  const query = new URLSearchParams({ room, send: "true", name: "cron" });
  const answer = await fetch(`${chat.url}files/${name}?${query}`, { method: "PUT", body });
  const { frames } = await answer.json();
  return frames[1].file.link.match(/\((.*)\)$/)[1];
}

test("a link to a private file opens for its reader, and for nobody else", async () => {
  const ann = await join_as(chat.browser, chat.url, "ann");
  const bob = await join_as(chat.browser, chat.url, "bob");
  const link = await send_file("@ann", "plan.txt", "only for ann");
  const stranger = await (await chat.browser.newContext()).newPage();
  for (const [page, shown] of [
    [ann, "only for ann"],
    [bob, "a room that you cannot see"],
    [stranger, "sign in to the chat"],
  ]) {
    const tab = await page.context().newPage();
    await tab.goto(link);
    await tab.getByText(shown).waitFor();
  }
});

test("HTML and SVG with a script run nothing", async () => {
  const page = await (await chat.browser.newContext()).newPage();
  const script = "<script>document.title = 'ran'</script>";
  for (const [name, body] of [
    ["a.html", `<!doctype html>${script}`],
    ["a.png", `<svg xmlns="http://www.w3.org/2000/svg">${script}</svg>`],
  ]) {
    await page.goto(await send_file("ops", name, body));
    await expect(page.locator("body")).toHaveText(body, { useInnerText: true });
    await expect(page).not.toHaveTitle("ran");
  }
});
