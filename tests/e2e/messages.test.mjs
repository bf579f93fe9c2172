// Tests how the web app shows messages, and what users can do with them.

import assert from "node:assert/strict";

import { join_as, join_in, messages, midday_zone, say, say_and_wait } from "./support/browser.mjs";
import { message_action } from "./support/page-checks.mjs";
import { article, composer, stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

let on;

test.beforeAll(async ({ browser }) => (on = await stage(browser)));
test.afterAll(async () => on?.close());

test("a message shows its Markdown, links and mentions, and its HTML only as text", async () => {
  const story = await on.writer("ulla", "marks");
  const other = await on.writer("moe", "elsewhere");
  const page = await join_as(on.browser, `${on.url}#marks`, "vera");
  const requests = [];
  page.on("request", (request) => requests.push(new URL(request.url()).pathname));

  await test.step("Markdown is formatted", async () => {
    await story.send("**bold** *it* ~~gone~~ `co<b>de` snake_case 2*3*4 <b>no</b>");
    const line = article(page, "snake_case");
    await expect(line.locator("strong")).toHaveText("bold", { useInnerText: true });
    await expect(line.locator("em")).toHaveText("it", { useInnerText: true });
    await expect(line.locator("s")).toHaveText("gone", { useInnerText: true });
    await expect(line.locator("code")).toHaveText("co<b>de", { useInnerText: true });
    await expect(line).toHaveText(/snake_case 2\*3\*4 <b>no<\/b>/, { useInnerText: true });
    await story.send("> they said\n> so\n\nand:\n1. one\n2. two\n   - deep");
    const blocks = article(page, "they said");
    await expect(blocks.locator("blockquote")).toHaveJSProperty("innerText", "they said\nso");
    await expect(blocks.locator("ol > li > ul > li")).toHaveText(["• deep"], { useInnerText: true });
  });

  await test.step("the highlighter loads with the first block of code", async () => {
    assert.ok(!requests.some((path) => path.includes("codeHighlight")), "nothing to highlight yet");
    await story.send('```rust\nfn main() { println!("<i>"); } // hi\n```');
    const code = article(page, "println");
    await code.locator(".code-keyword", { hasText: "fn" }).waitFor();
    await expect(code.locator("code")).toHaveText('fn main() { println!("<i>"); } // hi', { useInnerText: true });
    await expect(page.getByRole("log").locator("b, i")).toHaveCount(0);
    assert.ok(requests.some((path) => path.includes("codeHighlight")));
  });

  await test.step("links open in a new tab, and misleading ones show their real address", async () => {
    await story.send("[https://bank.test](https://evil.test/x) [bad](javascript:alert(1)) https://plain.test/a");
    await article(page, "plain.test").waitFor();
    const links = await page.getByRole("log").locator("a").evaluateAll((all) =>
      all.map((a) => [a.href, a.textContent + (a.nextElementSibling?.textContent ?? ""), a.target, a.rel]),
    );
    assert.deepEqual(links, [
      ["https://evil.test/x", "https://bank.test (evil.test)", "_blank", "noopener noreferrer"],
      ["https://plain.test/a", "https://plain.test/a", "_blank", "noopener noreferrer"],
    ]);
  });

  await test.step("only a mention of the user is highlighted, and room names are links", async () => {
    await story.send("`vera` is only code");
    await story.send("hey @vera, and @ulla, look into #elsewhere, not #nowhere");
    await expect(page.locator("article.to-me")).toHaveText([/look into/]);
    const row = article(page, "look into");
    await expect(row.getByRole("link", { name: "#nowhere" })).toHaveCount(0);
    await row.getByRole("link", { name: "#elsewhere" }).click();
    await page.getByRole("heading", { name: "elsewhere", level: 1 }).waitFor();
  });
  other.close();
  story.close();
});

test("the keyboard adds any emoji as a reaction, and the reactions of others do not take its focus", async () => {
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

  // A pin is a reaction too, and changes the items of an open menu.
  await row.first().hover();
  await row.getByRole("button", { name: "More actions" }).click();
  await page.keyboard.press("ArrowDown");
  await story.ask({ type: "react", room: "reactions", id, emoji: "📌", on: true });
  await page.getByRole("menuitem", { name: "Unpin" }).waitFor();
  await expect(page.getByRole("menuitem", { name: "Copy link" })).toBeFocused();
  await page.getByRole("menuitem", { name: "Unpin" }).focus();
  await story.ask({ type: "react", room: "reactions", id, emoji: "📌", on: false });
  await expect(page.getByRole("menu"), "Enter runs no other entry").toBeFocused();
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowUp");
  await expect(page.getByRole("menuitem").last()).toBeFocused();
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

test("conversations, parts of messages and whole messages are copied", async () => {
  const story = await on.writer("sven", "copies");
  // A copied message of another day would have its date too.
  const device = { permissions: ["clipboard-read", "clipboard-write"], timezoneId: midday_zone() };
  const page = await join_as(on.browser, `${on.url}#copies`, "siri", device);
  const copy_selection = async () => {
    await page.keyboard.press("Control+c");
    return page.evaluate(() => navigator.clipboard.readText());
  };
  const text_of = (words) => article(page, words).locator(".message-text");
  await story.send("is it **up**?");
  await article(page, "is it up").waitFor();

  await test.step("a conversation has times and names, and a part of a message has none", async () => {
    await say(page, "yes,\nall of it");
    await article(page, "all of it").and(page.locator('[data-status="sent"]')).waitFor();
    const drag = async (from, to) => {
      const start = await from.boundingBox();
      const end = await to.boundingBox();
      await page.mouse.move(start.x + 1, start.y + 8);
      await page.mouse.down();
      await page.mouse.move(end.x + end.width - 1, end.y + end.height - 4, { steps: 5 });
      await page.mouse.up();
    };
    await drag(text_of("is it up"), text_of("all of it"));
    assert.match(await copy_selection(), /^\d\d:\d\d sven: is it \*\*up\*\*\?\n\d\d:\d\d siri: yes,\n {6}all of it$/);
    await page.mouse.click(5, 5);
    const word = text_of("is it up").locator("strong");
    await drag(word, word);
    assert.equal(await copy_selection(), "up");
  });

  await test.step("a long list number is fully visible and is copied, and so is a tab in code", async () => {
    const select = (text) => text.evaluate((element) => getSelection().selectAllChildren(element));
    await story.send("123456789. Closed");
    const text = await text_of("Closed").boundingBox();
    const number = await text_of("Closed").locator("li > span").boundingBox();
    assert.ok(number.x >= text.x, `the number begins ${text.x - number.x} px before its message`);
    await select(text_of("Closed"));
    assert.equal(await copy_selection(), "123456789. Closed");
    await story.send("```\nall:\n\tcc -o x x.c\n```");
    await select(text_of("cc -o"));
    assert.equal(await copy_selection(), "all:\n\tcc -o x x.c");
  });

  await test.step("the menu copies a message as it was written, also without the clipboard API", async () => {
    const copy_by_menu = async () => {
      await article(page, "is it up").hover();
      await message_action(page, "Copy text");
      await page.getByText("Copied.").waitFor();
      return page.evaluate(() => globalThis.clipboard_kept.readText());
    };
    await page.evaluate(() => void (globalThis.clipboard_kept = navigator.clipboard));
    assert.equal(await copy_by_menu(), "is it **up**?");
    // Browsers do not offer the API to pages over plain http.
    await page.evaluate(() => navigator.clipboard.writeText(""));
    await page.evaluate(() => delete Object.getPrototypeOf(navigator).clipboard);
    await expect(page.getByText("Copied.")).toHaveCount(0);
    await copy_by_menu();
    await expect.poll(() => page.evaluate(() => globalThis.clipboard_kept.readText())).toBe("is it **up**?");
  });
  story.close();
});

test("a message keeps the focus through the question before its deletion, and through a dialog", async () => {
  const page = await join_as(on.browser, `${on.url}#deletions`, "tom");

  await test.step("a deletion needs a confirmation, which Escape cancels", async () => {
    await say_and_wait(page, "to be kept, then not");
    const row = article(page, "to be kept");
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
    await expect(article(page, "This message was deleted."), "the focus stays in the row").toBeFocused();
  });

  await test.step("a dialog returns the focus to the thread, although the room shows the same message", async () => {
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
});

test("a message keeps its toolbar when the rows move under a resting mouse", async () => {
  const story = await on.writer("wim", "resting");
  // The line of a new day could arrive under the mouse in place of a message.
  const page = await join_as(on.browser, `${on.url}#resting`, "xenia", { timezoneId: midday_zone() });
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

test("an open web app updates its dates and times after midnight and time-zone changes", async () => {
  const context = await on.browser.newContext({ locale: "en-GB" });
  await context.clock.install({ time: new Date() });
  const page = await join_in(context, `${on.url}#nights`, "uta");
  // Chromium refuses to change a time zone that the context has set.
  const devtools = await context.newCDPSession(page);
  const move_to = (timezoneId) => devtools.send("Emulation.setTimezoneOverride", { timezoneId });
  // Exactly one midnight must pass: the one that the story skips.
  await move_to(midday_zone());
  await say_and_wait(page, "said at noon");
  const day = page.getByRole("log").getByRole("separator");
  await day.getByText("Today").waitFor();
  await page.clock.fastForward("24:00:00");
  await day.getByText("Yesterday").waitFor();
  await expect(day).toHaveCount(1);

  const time = article(page, "said at noon").locator("time");
  const before = await time.innerText();
  await move_to("Asia/Kathmandu");
  await page.clock.fastForward("00:02");
  await expect(time).not.toHaveText(before, { useInnerText: true });
  const { datetime, there } = await time.evaluate((element) => ({
    datetime: element.dateTime,
    there: new Date(element.dateTime).toTimeString().slice(0, 5),
  }));
  await expect.poll(async () => (await time.innerText()).split(", ").at(-1), datetime).toBe(there);
});
