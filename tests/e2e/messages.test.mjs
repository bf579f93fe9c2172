// Tests how the page shows messages, and what users can do with them.

import assert from "node:assert/strict";

import { join_as, join_in, messages, say, say_and_wait } from "./support/browser.mjs";
import { article, composer, stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

let on;

test.beforeAll(async ({ browser }) => (on = await stage(browser)));
test.afterAll(async () => on?.close());

test("Markdown is formatted, and HTML in a message is shown as text", async () => {
  const story = await on.writer("ulla", "marks");
  const page = await join_as(on.browser, `${on.url}#marks`, "vera");
  const requests = [];
  page.on("request", (request) => requests.push(new URL(request.url()).pathname));
  await story.send("**bold** *it* ~~gone~~ `co<b>de` snake_case 2*3*4 <b>no</b>");
  const line = article(page, "snake_case");
  await line.waitFor();
  await expect(line.locator("strong")).toHaveText("bold", { useInnerText: true });
  await expect(line.locator("em")).toHaveText("it", { useInnerText: true });
  await expect(line.locator("s")).toHaveText("gone", { useInnerText: true });
  await expect(line.locator("code")).toHaveText("co<b>de", { useInnerText: true });
  await expect(line).toHaveText(/snake_case 2\*3\*4 <b>no<\/b>/, { useInnerText: true });
  await story.send("> they said\n> so\n\nand:\n1. one\n2. two\n   - deep");
  const blocks = article(page, "they said");
  await blocks.waitFor();
  await expect(blocks.locator("blockquote")).toHaveJSProperty("innerText", "they said\nso");
  await expect(blocks.locator("ol > li > ul > li")).toHaveText(["• deep"], { useInnerText: true });
  assert.ok(!requests.some((path) => path.includes("codeHighlight")), "nothing to highlight yet");
  await story.send('```rust\nfn main() { println!("<i>"); } // hi\n```');
  const code = article(page, "println");
  await code.locator(".code-keyword", { hasText: "fn" }).waitFor();
  await expect(code.locator("code")).toHaveText('fn main() { println!("<i>"); } // hi', { useInnerText: true });
  await expect(page.getByRole("log").locator("b, i")).toHaveCount(0);
  assert.ok(requests.some((path) => path.includes("codeHighlight")));
  story.close();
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
});

test("messages that mention the user are highlighted, and room names are links", async () => {
  const story = await on.writer("moe", "mentions");
  const other = await on.writer("mo2", "elsewhere");
  const page = await join_as(on.browser, `${on.url}#mentions`, "nia");
  await story.send("hey @nia, and @moe, look into #elsewhere, not #nowhere");
  const row = article(page, "look into");
  await row.waitFor();
  await expect(row).toContainClass("to-me");
  await expect(row.getByRole("link", { name: "#nowhere" })).toHaveCount(0);
  await row.getByRole("link", { name: "#elsewhere" }).click();
  await page.getByRole("heading", { name: "elsewhere", level: 1 }).waitFor();
  other.close();
  story.close();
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
  await expect(search).toBeFocused();
  await page.keyboard.type("rocket");
  await page.getByRole("button", { name: "rocket", exact: true }).waitFor();
  await page.keyboard.press("Enter");
  const mine = row.getByRole("button", { name: "🚀 1: you" });
  await mine.waitFor();
  await expect(mine).toHaveAttribute("aria-pressed", "true");
  await expect(mine).toHaveAttribute("title", "you");
  await expect
    .poll(() => row.evaluate((a) => a.contains(document.activeElement)), "the focus is back in the row")
    .toBe(true);
  const { id } = (await messages(page))[0];
  await story.ask({ type: "react", room: "reactions", id, emoji: "🚀", on: true });
  await row.getByRole("button", { name: "🚀 2: you and olga" }).click();
  await row.getByRole("button", { name: "🚀 1: olga" }).waitFor();

  // In the emoji picker, the arrow keys move the focus, and Escape closes the picker without adding a reaction.
  await row.getByRole("button", { name: "Add a reaction" }).click();
  await expect(search).toBeFocused();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowDown");
  await expect.poll(() => page.evaluate(() => document.activeElement.matches("dialog button.emoji"))).toBe(true);
  await page.keyboard.press("Escape");
  await expect(page.locator("dialog")).toHaveCount(0);
  await expect(row.getByRole("button", { name: /^\S+ \d+: / })).toHaveCount(1);
  story.close();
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
  await expect(first).toBeFocused();
  await expect
    .poll(() =>
      first.evaluate((row) => {
        const box = row.getBoundingClientRect();
        return box.top > 0 && box.bottom < innerHeight;
      }),
    )
    .toBe(true);
  await page.getByRole("button", { name: "Jump to newest" }).click();
  await answer.waitFor();
  story.close();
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
  await expect(page.getByText("Copied.")).toHaveCount(0);
  await row.hover();
  await row.getByRole("button", { name: "More actions" }).click();
  await page.getByRole("menuitem", { name: "Copy text" }).click();
  await page.getByText("Copied.").waitFor();
  await expect.poll(() => page.evaluate(() => globalThis.clipboard_kept.readText())).toBe("a **bold** word");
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
});

test("deleting a message needs a confirmation, which Escape cancels", async () => {
  const page = await join_as(on.browser, `${on.url}#deletions`, "tom");
  await say(page, "to be kept, then not");
  const row = article(page, "to be kept").and(page.locator('[data-status="sent"]'));
  await row.waitFor();
  await composer(page).press("Shift+Tab");
  await expect(row.getByRole("toolbar")).toBeVisible();
  await row.getByRole("button", { name: "More actions" }).press("Enter");
  await row.getByRole("menuitem", { name: "Delete" }).press("Enter");
  const keep = row.getByRole("button", { name: "Keep" });
  await expect(keep).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(row.getByRole("button", { name: "More actions" })).toBeFocused();
  for (const key of ["Enter", "ArrowUp", "Enter"]) await page.keyboard.press(key);
  await expect(keep).toBeFocused();
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("Enter");
  const gone = article(page, "This message was deleted.");
  await gone.waitFor();
  await expect(gone, "the focus stays in the row").toBeFocused();
});

test("a message keeps its toolbar when the rows move under a resting mouse", async () => {
  const story = await on.writer("wim", "resting");
  const page = await join_as(on.browser, `${on.url}#resting`, "xenia");
  const arrive_under_mouse = async (word) => {
    await story.send(`${word}\n`.repeat(4));
    await article(page, word).and(page.locator(":hover")).waitFor();
  };
  await story.send("aimed at");
  const row = article(page, "aimed at");
  await row.hover();
  await arrive_under_mouse("second");
  const more = row.getByRole("button", { name: "More actions" });
  await expect(more).toBeVisible();

  await row.getByRole("button", { name: "Reply in thread" }).press("ArrowRight");
  await arrive_under_mouse("third");
  await expect(more).toBeFocused();

  await article(page, "second").hover();
  await expect(article(page, "second").getByRole("toolbar")).toBeVisible();
  await expect(row, "the keyboard keeps its place").toBeFocused();
  await page.mouse.move(0, 0);
  await expect(page.getByRole("log").getByRole("toolbar")).toHaveCount(0);
  story.close();
});

test("an open menu keeps its focus when somebody else changes the message", async () => {
  const story = await on.writer("yuri", "menus");
  const page = await join_as(on.browser, `${on.url}#menus`, "zoe");
  await story.send("worth a pin");
  const row = article(page, "worth a pin").first();
  await row.hover();
  await row.getByRole("button", { name: "More actions" }).click();
  await page.keyboard.press("ArrowDown");
  const id = await row.getAttribute("data-message-id");
  await story.ask({ type: "react", room: "menus", id, emoji: "📌", on: true });
  await page.getByRole("menuitem", { name: "Unpin" }).waitFor();
  await expect(page.getByRole("menuitem", { name: "Copy link" })).toBeFocused();
  await page.getByRole("menuitem", { name: "Unpin" }).focus();
  await story.ask({ type: "react", room: "menus", id, emoji: "📌", on: false });
  await expect(page.getByRole("menu"), "Enter runs no other entry").toBeFocused();
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowUp");
  await expect(page.getByRole("menuitem").last()).toBeFocused();
  story.close();
});

test("a dialog returns the focus to the thread, although the room shows the same message", async () => {
  const page = await join_as(on.browser, `${on.url}#twice`, "abe");
  await say_and_wait(page, "shown twice");
  await article(page, "shown twice").hover();
  await page.getByRole("button", { name: "Reply in thread" }).click();
  await expect(page.locator("[data-thread-composer]")).toBeFocused();
  const row = article(page.locator("[data-messages][aria-busy=false]"), "shown twice");
  await page.keyboard.press("Shift+Tab");
  await row.focus();
  await row.getByRole("button", { name: "More reactions" }).press("Enter");
  await page.getByRole("dialog", { name: "React with" }).waitFor();
  await page.keyboard.press("Escape");
  await expect(row).toBeFocused();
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
  await expect(day).toHaveCount(1);

  const time = article(page, "said in the evening").locator("time");
  const before = await time.innerText();
  const devtools = await context.newCDPSession(page);
  await devtools.send("Emulation.setTimezoneOverride", { timezoneId: "Asia/Kathmandu" });
  await page.clock.fastForward("00:02");
  await expect(time).not.toHaveText(before, { useInnerText: true });
  const { datetime, there } = await time.evaluate((element) => ({
    datetime: element.dateTime,
    there: new Date(element.dateTime).toTimeString().slice(0, 5),
  }));
  await expect.poll(async () => (await time.innerText()).split(", ").at(-1), datetime).toBe(there);
});
