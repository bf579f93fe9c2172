// Tests how the page shows messages, and what users can do with them.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { join_as, join_in, messages, say } from "./support/browser.mjs";
import { enter } from "./support/page-checks.mjs";
import { until } from "./support/programs.mjs";
import { article, composer, has_focus, stage } from "./support/stack.mjs";

let on;

before(async () => (on = await stage()));
after(async () => on?.close());

test("Markdown is formatted, and HTML in a message is shown as text", async () => {
  const story = await on.writer("ulla", "marks");
  const page = await join_as(on.browser, `${on.url}#marks`, "vera");
  const requests = [];
  page.on("request", (request) => requests.push(new URL(request.url()).pathname));
  await story.send("**bold** *it* ~~gone~~ `co<b>de` snake_case 2*3*4 <b>no</b>");
  const line = article(page, "snake_case");
  await line.waitFor();
  assert.equal(await line.locator("strong").innerText(), "bold");
  assert.equal(await line.locator("em").innerText(), "it");
  assert.equal(await line.locator("s").innerText(), "gone");
  assert.equal(await line.locator("code").innerText(), "co<b>de");
  assert.match(await line.innerText(), /snake_case 2\*3\*4 <b>no<\/b>/);
  await story.send("> they said\n> so\n\nand:\n1. one\n2. two\n   - deep");
  const blocks = article(page, "they said");
  await blocks.waitFor();
  assert.equal(await blocks.locator("blockquote").innerText(), "they said\nso");
  assert.deepEqual(await blocks.locator("ol > li > ul > li").allInnerTexts(), ["• deep"]);
  assert.ok(!requests.some((path) => path.includes("codeHighlight")), "nothing to highlight yet");
  await story.send('```rust\nfn main() { println!("<i>"); } // hi\n```');
  const code = article(page, "println");
  await code.locator(".code-keyword", { hasText: "fn" }).waitFor();
  assert.equal(await code.locator("code").innerText(), 'fn main() { println!("<i>"); } // hi');
  assert.equal(await page.getByRole("log").locator("b, i").count(), 0);
  assert.ok(requests.some((path) => path.includes("codeHighlight")));
  story.close();
  await page.context().close();
});

test("links open in a new tab, and misleading ones show their real address", async () => {
  const story = await on.writer("lea", "links");
  const page = await join_as(on.browser, `${on.url}#links`, "lin");
  await story.send("[https://bank.test](https://evil.test/x) [bad](javascript:alert(1)) https://plain.test/a");
  await article(page, "plain.test").waitFor();
  const links = await page.getByRole("log").locator("a").evaluateAll((all) =>
    all.map((a) => [a.href, a.textContent + (a.nextElementSibling?.textContent ?? ""), a.target, a.rel]),
  );
  assert.deepEqual(links, [
    ["https://evil.test/x", "https://bank.test (evil.test)", "_blank", "noopener noreferrer"],
    ["https://plain.test/a", "https://plain.test/a", "_blank", "noopener noreferrer"],
  ]);
  story.close();
  await page.context().close();
});

test("messages that mention the user are highlighted, and room names are links", async () => {
  const story = await on.writer("moe", "mentions");
  const other = await on.writer("mo2", "elsewhere");
  const page = await join_as(on.browser, `${on.url}#mentions`, "nia");
  await story.send("hey @nia, and @moe, look into #elsewhere, not #nowhere");
  const row = article(page, "look into");
  await row.waitFor();
  await until("the row stands out", () => row.evaluate((a) => a.classList.contains("to-me")));
  assert.equal(await row.getByRole("link", { name: "#nowhere" }).count(), 0);
  await row.getByRole("link", { name: "#elsewhere" }).click();
  await page.getByRole("heading", { name: "elsewhere", level: 1 }).waitFor();
  other.close();
  story.close();
  await page.context().close();
});

test("the keyboard can add any emoji as a reaction, which shows its users", async () => {
  const story = await on.writer("olga", "reactions");
  await story.send("react to this");
  const page = await join_as(on.browser, `${on.url}#reactions`, "pam");
  const row = article(page, "react to this");
  await row.waitFor();
  await composer(page).press("Shift+Tab");
  await row.getByRole("button", { name: "More reactions" }).press("Enter");
  const search = page.getByRole("textbox", { name: "Search emoji" });
  await until("the search has the focus", () => has_focus(search));
  await page.keyboard.type("rocket");
  await page.getByRole("button", { name: "rocket", exact: true }).waitFor();
  await page.keyboard.press("Enter");
  const mine = row.getByRole("button", { name: "🚀 1: you" });
  await mine.waitFor();
  assert.equal(await mine.getAttribute("aria-pressed"), "true");
  assert.equal(await mine.getAttribute("title"), "you");
  await until("the focus is back in the row", () =>
    row.evaluate((a) => a.contains(document.activeElement)),
  );
  const { id } = (await messages(page))[0];
  await story.ask({ type: "react", room: "reactions", id, emoji: "🚀", on: true });
  await row.getByRole("button", { name: "🚀 2: you and olga" }).click();
  await row.getByRole("button", { name: "🚀 1: olga" }).waitFor();

  // In the emoji picker, the arrow keys move the focus, and Escape closes the picker without adding a reaction.
  await row.getByRole("button", { name: "Add a reaction" }).click();
  await until("the search has the focus", () => has_focus(search));
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowDown");
  assert.ok(await page.evaluate(() => document.activeElement.matches("dialog button.emoji")));
  await page.keyboard.press("Escape");
  await until("the picker is gone", async () => (await page.locator("dialog").count()) === 0);
  assert.equal(await row.getByRole("button", { name: /^\S+ \d+: / }).count(), 1);
  story.close();
  await page.context().close();
});

test("clicking the quote in a reply opens the original message, however old", async () => {
  const story = await on.writer("quin", "answers");
  const { id } = await story.send("the very first");
  for (let i = 0; i < 400; i++) await story.send(`filler ${i}`);
  await story.send("an answer to it", { reply_to: id });
  const page = await join_as(on.browser, `${on.url}#answers`, "rhea");
  await say(page, "/replies show");
  const answer = article(page, "an answer to it");
  await answer.getByRole("button", { name: /an earlier message/ }).click();
  const first = article(page, "the very first").first();
  await until("it has the focus", () => has_focus(first));
  assert.ok(await first.evaluate((row) => {
    const box = row.getBoundingClientRect();
    return box.top > 0 && box.bottom < innerHeight;
  }));
  await page.getByRole("button", { name: "Jump to newest" }).click();
  await answer.waitFor();
  story.close();
  await page.context().close();
});

test("a message is copied as it was written", async () => {
  const page = await join_as(on.browser, `${on.url}#copies`, "sue", { permissions: ["clipboard-read", "clipboard-write"] });
  await say(page, "a **bold** word");
  const row = article(page, "bold").and(page.locator('[data-status="sent"]'));
  await row.waitFor();
  const copy = async () => {
    await row.hover();
    await row.getByRole("button", { name: "More actions" }).click();
    await page.getByRole("menuitem", { name: "Copy text" }).click();
    await page.getByText("Copied.").waitFor();
    return page.evaluate(() => navigator.clipboard.readText());
  };
  assert.equal(await copy(), "a **bold** word");
  // Removes the clipboard API, which browsers do not offer to pages over plain http. Copying must work without it.
  await page.evaluate(() => navigator.clipboard.writeText(""));
  await page.evaluate(() => {
    globalThis.clipboard_kept = navigator.clipboard;
    delete Object.getPrototypeOf(navigator).clipboard;
  });
  await page.getByRole("button", { name: "Close this notice" }).click();
  await row.hover();
  await row.getByRole("button", { name: "More actions" }).click();
  await page.getByRole("menuitem", { name: "Copy text" }).click();
  await page.getByText("Copied.").waitFor();
  assert.equal(await page.evaluate(() => globalThis.clipboard_kept.readText()), "a **bold** word");
  await page.context().close();
});

test("copied conversations include times and names; copied parts of a message do not", async () => {
  const story = await on.writer("sven", "quotes");
  const page = await join_as(on.browser, `${on.url}#quotes`, "siri", { permissions: ["clipboard-read", "clipboard-write"] });
  await story.send("is it **up**?");
  await article(page, "is it up").waitFor();
  await say(page, "yes,\nall of it");
  await article(page, "all of it").and(page.locator('[data-status="sent"]')).waitFor();
  const copy = async (from, to) => {
    const [start, end] = [await from.boundingBox(), await to.boundingBox()];
    await page.mouse.move(start.x + 1, start.y + 8);
    await page.mouse.down();
    await page.mouse.move(end.x + end.width - 1, end.y + end.height - 4, { steps: 5 });
    await page.mouse.up();
    await page.keyboard.press("Control+c");
    return page.evaluate(() => navigator.clipboard.readText());
  };
  const [question, answer] = [page.locator(".message-text").first(), page.locator(".message-text").last()];
  assert.match(await copy(question, answer), /^\d\d:\d\d sven: is it \*\*up\*\*\?\n\d\d:\d\d siri: yes,\n {6}all of it$/);
  await page.mouse.click(5, 5);
  assert.equal(await copy(question.locator("strong"), question.locator("strong")), "up");
  story.close();
  await page.context().close();
});

test("deleting a message needs a confirmation, which Escape cancels", async () => {
  const page = await join_as(on.browser, `${on.url}#deletions`, "tom");
  await say(page, "to be kept, then not");
  const row = article(page, "to be kept").and(page.locator('[data-status="sent"]'));
  await row.waitFor();
  await composer(page).press("Shift+Tab");
  await until("the bar is there", () => row.getByRole("toolbar").isVisible());
  await row.getByRole("button", { name: "More actions" }).press("Enter");
  await row.getByRole("menuitem", { name: "Delete" }).press("Enter");
  const keep = row.getByRole("button", { name: "Keep" });
  await until("the second question has the focus", () => has_focus(keep));
  await page.keyboard.press("Escape");
  await until("the first is back", () => has_focus(row.getByRole("button", { name: "More actions" })));
  for (const key of ["Enter", "ArrowUp", "Enter"]) await page.keyboard.press(key);
  await until("the second question has the focus", () => has_focus(keep));
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("Enter");
  const gone = article(page, "This message was deleted.");
  await gone.waitFor();
  assert.ok(await has_focus(gone), "the focus stays in the row");
  await page.context().close();
});

test("an open page updates its dates and times after midnight and time-zone changes", async () => {
  const context = await on.browser.newContext({ locale: "en-GB" });
  await context.clock.install({ time: new Date() });
  const page = await join_in(context, `${on.url}#nights`, "uta");
  await say(page, "said in the evening");
  const day = page.getByRole("log").getByRole("separator");
  await day.getByText("Today").waitFor();
  await page.clock.fastForward("24:00:00");
  await day.getByText("Yesterday").waitFor();
  assert.equal(await day.count(), 1);

  const time = article(page, "said in the evening").locator("time");
  const before = await time.innerText();
  const devtools = await context.newCDPSession(page);
  await devtools.send("Emulation.setTimezoneOverride", { timezoneId: "Asia/Kathmandu" });
  await page.clock.fastForward("00:02");
  await until("the time is that of the new zone", async () => (await time.innerText()) !== before);
  const { datetime, there } = await time.evaluate((element) => ({
    datetime: element.dateTime,
    there: new Date(element.dateTime).toTimeString().slice(0, 5),
  }));
  assert.equal((await time.innerText()).split(", ").at(-1), there, datetime);
  await context.close();
});
