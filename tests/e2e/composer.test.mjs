// Tests the field for writing messages (the composer) in a real browser: completion, multiple lines, edits, and the
// prevention of accidental sending.

import assert from "node:assert/strict";

import { join_as, join_in, message_rows, messages, say, show_all } from "./support/browser.mjs";
import { is, message_action, WHILE_TOASTS_LAST } from "./support/page-checks.mjs";
import { article, composer, stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";
import { tap } from "./support/touch.mjs";

let on;

test.beforeAll(async ({ browser }) => (on = await stage(browser)));
test.afterAll(async () => on?.close());

test("the composer completes names, rooms and emoji", async ({ on_end }) => {
  for (const name of ["albert", "alba"]) on_end((await on.writer(name, "complete")).close);
  const page = await join_as(on.browser, `${on.url}#complete`, "uma");
  await page.getByRole("list", { name: "People" }).getByText("alba").waitFor();
  const box = composer(page);
  const list = page.getByRole("listbox", { name: "People" });

  await test.step("Ctrl+Z undoes a completion, then the typing; completions add no double spaces", async () => {
    await box.pressSequentially("a long text :tada");
    await page.getByRole("listbox", { name: "Emoji" }).waitFor();
    await page.keyboard.press("Tab");
    await expect(box).toHaveValue("a long text 🎉 ");
    await page.keyboard.press("Control+z");
    await expect(box).toHaveValue("a long text :tada");
    await page.keyboard.press("Control+z");
    const left = await box.inputValue();
    assert.ok(left.length < "a long text :tada".length && "a long text :tada".startsWith(left), left);

    for (const [typed, wanted] of [[" now", "yes 👍 now"], [", now", "yes 👍, now"]]) {
      await box.fill("");
      await box.pressSequentially("yes :thumbsup");
      await page.getByRole("listbox", { name: "Emoji" }).waitFor();
      await page.keyboard.press("Tab");
      await expect(box).toHaveValue("yes 👍 ");
      await box.pressSequentially(typed);
      await expect(box).toHaveValue(wanted);
    }
  });

  await test.step("the keyboard chooses a name, and the composer keeps the focus", async () => {
    await box.fill("");
    await box.pressSequentially("hey @al");
    await list.waitFor();
    const names = async () => (await list.getByRole("option").allInnerTexts()).map((one) => one.split("\n")[1] ?? one);
    await expect.poll(names).toEqual(["alba", "albert"]);
    const active = () => box.getAttribute("aria-activedescendant");
    await expect(page.locator(`#${await active()}`)).toHaveAttribute("aria-selected", "true");
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    await expect(box).toHaveValue("hey @albert ");
    await expect(message_rows(page), "Enter chose and did not send").toHaveCount(0);
    await expect(box).toBeFocused();
    await expect(page.getByRole("listbox")).toHaveCount(0);
    await expect(box).not.toHaveAttribute("aria-activedescendant");
  });

  await test.step("Enter completes a room, and Tab an emoji", async () => {
    await box.fill("");
    await box.pressSequentially("see #comp");
    await page.getByRole("listbox", { name: "Rooms" }).waitFor();
    await page.keyboard.press("Enter");
    await expect(box).toHaveValue("see #complete ");
    await box.fill("");
    await box.pressSequentially("done :tad");
    await page.getByRole("listbox", { name: "Emoji" }).getByText(":tada:").waitFor();
    await page.keyboard.press("Tab");
    await expect(box).toHaveValue("done 🎉 ");
  });

  await test.step("an emoji from the picker goes where the caret is", async () => {
    await box.fill("ab");
    await box.evaluate((area) => area.setSelectionRange(1, 1));
    await page.getByRole("button", { name: "Emoji", exact: true }).click();
    await page.getByRole("textbox", { name: "Search emoji" }).fill("tada");
    await page.keyboard.press("Enter");
    await expect(box).toHaveValue("a🎉b");
    await expect(box).toBeFocused();
  });

  await test.step("the picker begins with the emoji that were used last, and then the common ones", async () => {
    await page.getByRole("button", { name: "Emoji", exact: true }).click();
    await expect(page.getByRole("region", { name: "Recently used" }).getByRole("button")).toHaveText(["🎉", "👍"]);
    await expect(page.getByRole("region", { name: "Common" }).getByText("✅")).toBeInViewport();
    await page.keyboard.press("Escape");
  });

  await test.step("names become emoji when the message is sent", async () => {
    await box.fill("pasted :rocket: `:tada:`");
    await box.pressSequentially(" typed :thinking_face:");
    await page.keyboard.press("Enter");
    await article(page, "pasted 🚀 :tada: typed 🤔").waitFor();
  });

  await test.step("Enter sends the text as typed after Escape, and while emoji are suggested", async () => {
    await box.fill("");
    await box.pressSequentially("@al");
    await list.waitFor();
    await page.keyboard.press("Escape");
    await expect(page.getByRole("listbox")).toHaveCount(0);
    await expect(box).toHaveValue("@al");
    await page.keyboard.press("Enter");
    await article(page, "@al").waitFor();
    await box.pressSequentially("pass :key");
    await page.getByRole("listbox", { name: "Emoji" }).waitFor();
    await page.keyboard.press("Enter");
    await article(page, "pass :key").waitFor();
    await expect(box).toHaveValue("");
  });
});

test("Enter sends a message, but not with Shift or in an input method; fields follow the writing direction", async () => {
  const page = await join_as(on.browser, `${on.url}#lines`, "vic", { permissions: ["clipboard-read", "clipboard-write"] });
  const box = composer(page);
  await box.pressSequentially("one");
  await page.keyboard.press("Shift+Enter");
  await box.pressSequentially("two");
  await page.keyboard.press("Enter");
  await article(page, "one").waitFor();
  await expect.poll(async () => (await messages(page))[0].text).toMatch(/one\ntwo/);

  await page.evaluate(() => navigator.clipboard.writeText("a\nb\r\nc"));
  await box.focus();
  await page.keyboard.press("Control+v");
  await expect(box).toHaveValue("a\nb\nc");
  await page.keyboard.press("Enter");
  await expect(message_rows(page)).toHaveCount(2);

  await box.fill("にほん");
  await box.evaluate((area) => {
    const press = (init) => area.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true, ...init }));
    press({ isComposing: true });
    press({ keyCode: 229 });
  });
  await expect(box).toHaveValue("にほん");
  await expect(message_rows(page)).toHaveCount(2);

  // Enter during input method (IME) composition must not set the topic or choose a room in the room switcher either.
  const choose = (field) =>
    field.evaluate((element) => element.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", keyCode: 229, bubbles: true, cancelable: true })));
  await page.getByRole("button", { name: "Set a topic" }).click();
  const topic = page.getByRole("textbox", { name: "Topic" });
  await topic.fill("きん");
  await choose(topic);
  await expect(topic).toHaveValue("きん");
  await page.keyboard.press("Escape");
  await page.keyboard.press("Control+k");
  const switcher = page.getByRole("combobox", { name: "Room or person" });
  await switcher.fill("たぶ");
  await choose(switcher);
  await expect(switcher).toHaveValue("たぶ");
  await page.keyboard.press("Escape");

  const is_right_to_left = (field) => field.evaluate((element) => element.matches(":dir(rtl)"));
  await page.getByRole("button", { name: "Set a topic" }).click();
  for (const field of [topic, box]) {
    await field.fill("hello");
    await expect.poll(() => is_right_to_left(field)).toBe(false);
    await field.fill("שלום (בסדר).");
    await expect.poll(() => is_right_to_left(field)).toBe(true);
  }
  await page.keyboard.press("Control+Shift+F");
  const search = page.getByRole("textbox", { name: "Words to find" });
  await search.fill("مرحبا");
  await expect.poll(() => is_right_to_left(search)).toBe(true);
});

test("Enter on an on-screen keyboard begins a line, and buttons are large enough", async () => {
  const page = await join_as(on.browser, `${on.url}#touch`, "wil", {
    viewport: { width: 320, height: 640 },
    hasTouch: true,
    isMobile: true,
  });
  const box = composer(page);
  await tap(box);
  await box.pressSequentially("one");
  // On-screen keyboards send key events with an empty `KeyboardEvent.code`. Enter on such a keyboard begins a new line.
  const cdp = await page.context().newCDPSession(page);
  for (const type of ["keyDown", "keyUp"])
    await cdp.send("Input.dispatchKeyEvent", { type, key: "Enter", text: type === "keyDown" ? "\r" : undefined, windowsVirtualKeyCode: 13 });
  await box.pressSequentially("two");
  await expect(box).toHaveValue("one\ntwo");
  await expect(box).toHaveAttribute("enterkeyhint", "enter");
  await tap(page.getByRole("button", { name: "Send" }));
  const row = article(page, "one").and(page.locator('[data-status="sent"]'));
  await row.waitFor();
  await tap(row);
  const bar = row.getByRole("toolbar");
  await bar.waitFor();
  for (const button of [...(await bar.getByRole("button").all()), page.getByRole("button", { name: "Send" })]) {
    if (!(await button.isVisible())) continue;
    const { width, height } = await button.boundingBox();
    assert.ok(width >= 44 && height >= 44, `${await button.getAttribute("aria-label")}: ${width} by ${height}`);
  }
  // Safari on phones zooms in when the user taps a field with a font below 16 pixels, and does not zoom out again.
  for (const field of await page.locator("input, textarea").all())
    await expect
      .poll(() => field.evaluate((element) => parseFloat(getComputedStyle(element).fontSize)))
      .toBeGreaterThanOrEqual(16);
  const within = async () => {
    const { x, width } = await bar.boundingBox();
    assert.ok(x >= 0 && x + width <= 320, `the bar is from ${x} to ${x + width}`);
  };
  await within();
  await message_action(bar, "Delete", "tap");
  await bar.getByRole("button", { name: "Keep" }).waitFor();
  await within();
  await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBe(320);
  // On a phone, the web app cannot tell a physical keyboard's Enter from an iPhone's Return.
  await box.fill("by a real keyboard");
  await box.press("Control+Enter");
  await article(page, "by a real keyboard").waitFor();
});

test("the character count warns near the limit; longer texts go as several messages, after a question", async () => {
  const page = await join_as(on.browser, `${on.url}#limit`, "zoe");
  const box = composer(page);
  const count = page.getByTestId("char-count");
  await box.fill("x".repeat(3500));
  await expect(count).toHaveText("3500", { useInnerText: true });
  const plain = await count.evaluate((one) => getComputedStyle(one).color);
  await box.fill("x".repeat(3700));
  await expect(count).not.toHaveCSS("color", plain);
  await box.fill(`${"x".repeat(3999)}👍`);
  await expect(count).toHaveText("4000/4000", { useInnerText: true });
  await expect(page.getByRole("button", { name: "Send", exact: true })).toBeEnabled();
  await box.fill("x".repeat(4001));
  await expect(page.getByRole("button", { name: "Send", exact: true })).toBeDisabled();
  await page.keyboard.press("Enter");
  await expect(page.getByRole("button", { name: "Send as 2 messages" })).toBeFocused();
  await expect(message_rows(page)).toHaveCount(0);
  await expect(box).toHaveAttribute("aria-invalid", "true");

  const lines = Array.from({ length: 300 }, (_, n) => `${n} is the *number* of this line`);
  await box.fill(["```", ...lines, "```"].join("\n"));
  // The text is too long for one message, so the first Enter only focuses the button "Send as 3 messages". The second
  // Enter presses this button.
  await page.keyboard.press("Enter");
  const send_parts = page.getByRole("button", { name: "Send as 3 messages" });
  await expect(send_parts).toBeFocused();
  await expect(message_rows(page)).toHaveCount(0);
  await show_all(page, 8000);
  await page.keyboard.press("Enter");
  await expect.poll(async () => (await messages(page)).map(({ status }) => status)).toEqual(["sent", "sent", "sent"]);
  const blocks = await page.locator("article pre").allInnerTexts();
  assert.deepEqual(blocks.flatMap((block) => block.trim().split("\n")), lines);
  await expect(box).toHaveValue("");
  await box.fill("x".repeat(40_001));
  await page.getByText("Even 10 messages cannot hold this text.").waitFor();
});

test("Retry sends a refused message again, Up edits it, and the draft returns after an edit", async () => {
  const context = await on.browser.newContext();
  let refuses_messages = true;
  await context.routeWebSocket(/\/ws\b/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((message) => {
      const frame = JSON.parse(message);
      if (frame.type === "send" && refuses_messages)
        socket.send(JSON.stringify({ type: "error", re: frame.re, code: "forbidden", message: "not now" }));
      else server.send(message);
    });
  });
  const page = await join_in(context, `${on.url}#edits`, "xia");
  await say(page, "a tyop");
  const row = article(page, "a tyop");
  await row.and(page.locator('[data-status="failed"]')).waitFor();
  await row.getByText("Not sent. not now").waitFor();
  refuses_messages = false;
  await row.getByRole("button", { name: "Retry" }).click();
  await row.and(page.locator('[data-status="sent"]')).waitFor();

  const box = composer(page);
  await box.press("ArrowUp");
  await expect(box).toHaveValue("a tyop");
  await page.getByText("Editing your message").waitFor();
  await page.keyboard.press("Escape");
  await expect(box).toHaveValue("");
  await box.fill("half a thought");
  await row.hover();
  await page.getByRole("button", { name: "Edit" }).click();
  await box.fill("a typo");
  await page.reload();
  await page.getByText("Editing your message").waitFor();
  await expect(box).toHaveValue("a typo");
  await box.focus();
  await page.keyboard.press("Enter");
  await expect(box).toHaveValue("half a thought");
  const edited = article(page, "a typo").locator("time", { hasText: "(edited)" });
  await edited.waitFor();
  await expect(edited).toHaveAttribute("title", /^Edited .*\d/);
});

test("a command that is typed right after a reload runs without a further download", async () => {
  const page = await join_as(on.browser, `${on.url}#early`, "bo", { serviceWorkers: "block" });
  await page.reload();
  await page.route("**/assets/*", (route) => route.abort());
  await is(page, "online");
  await say(page, "/join later");
  await page.getByRole("button", { name: "Create the public room #later" }).waitFor();
  for (const key of ["Tab", "Tab", "Enter"]) await page.keyboard.press(key);
  await page.getByRole("heading", { name: "later", level: 1 }).waitFor();
  await expect(page.getByText("could not be fetched")).toHaveCount(0, WHILE_TOASTS_LAST);
});
