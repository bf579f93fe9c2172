// A small team with accounts, in the middle of an incident, for the tests of unread messages, threads and people.

import assert from "node:assert/strict";

import { open_or_create_room } from "./browser.mjs";
import { room_menu } from "./page-checks.mjs";
import { article, composer, stage } from "./stack.mjs";

export const DESKTOP = { viewport: { width: 1280, height: 800 } };
export const TOUCH_PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

export const PASSWORD = "tea at four";

/**
 * Starts a chat. `member` returns a client with an account, and `sign_in` a page of that account on a new device.
 * `options` are those of `stage`, and `prepare`, which gets each device's browser context before it opens the web app.
 */
export async function empty_team(browser, on_end, options = {}) {
  const chat = await stage(browser, options);
  const clients = [];
  on_end(async () => {
    for (const client of clients) client.close();
    await chat.close();
  });
  const member = async (name, ...rooms) => {
    const client = await chat.writer(name, rooms[0] ?? "lobby");
    clients.push(client);
    client.token = (await client.ask({ type: "password", new: PASSWORD })).token;
    assert.ok(client.token);
    for (const room of rooms.slice(1)) await client.ask({ type: "join", room });
    return client;
  };
  const sign_in = async (name, device = DESKTOP, address = chat.url) => {
    const context = await chat.browser.newContext(device);
    await options.prepare?.(context);
    const page = await context.newPage();
    await page.goto(address);
    await page.getByRole("textbox", { name: "Your name" }).fill(name);
    await page.keyboard.press("Enter");
    await page.getByLabel("Password", { exact: true }).fill(PASSWORD);
    await page.keyboard.press("Enter");
    await open_or_create_room(page);
    return page;
  };
  return { ...chat, member, sign_in };
}

/** Starts a chat in whose room #incident three conversations are interleaved. noor is offline, and not in that room. */
export async function team_at_work(browser, on_end) {
  const team = await empty_team(browser, on_end);
  const maya = await team.member("maya", "incident", "dev");
  const ivo = await team.member("ivo", "incident", "dev", "ops");
  const lena = await team.member("lena", "incident");
  const noor = await team.member("noor", "lobby");
  await lena.ask({ type: "profile", full_name: "Lena Berg", status: "on call" });
  await ivo.ask({ type: "topic", room: "incident", topic: "Checkout returns 502 since 14:05" });
  const question = await maya.send("Which version runs on the checkout hosts?");
  const runbook = await ivo.send("The runbook: https://example.org/runbook");
  const answer = await lena.send("4.12.1, since noon", { reply_to: question.id });
  await ivo.ask({ type: "react", room: "incident", id: runbook.id, emoji: "📌", on: true });
  await ivo.send("Then we roll back to 4.11", { reply_to: answer.id });
  await lena.send("@here the database looks fine");
  await lena.send("Step 3 of it is out of date", { reply_to: runbook.id });
  for (const text of ["The build is green again", "Review, anybody?"]) await ivo.send(text, { room: "dev" });
  await ivo.send("@maya can you take the status page?", { room: "ops" });
  const { room } = await ivo.ask({ type: "conversation", users: ["maya", "lena"] });
  await ivo.ask({ type: "join", room });
  await ivo.send("Shall we three write the report?", { room });
  await noor.send("Welcome back!", { room: "@maya" });
  await maya.ask({ type: "save", id: runbook.id });
  await lena.ask({ type: "urgent", id: (await lena.send("@ivo customers cannot pay")).id });
  for (const client of [maya, noor]) client.close();
  return { ...team, ivo, lena, question };
}

/** Returns the link to a room in the list of rooms. */
export const room_link = (page, name) => page.getByRole("navigation", { name: "Rooms" }).getByRole("link", { name });

/** Shows the list of rooms, which is a drawer on a phone. */
export async function show_rooms(page) {
  const button = page.getByRole("button", { name: "Show rooms" });
  if (await button.isVisible()) await button.click();
}

/** Opens each view of `team_at_work` in maya's page, and calls `look` with its name. */
export async function each_team_view(page, look) {
  const close = async (view) => {
    await view.getByRole("button", { name: /^Close/ }).first().click();
    await view.waitFor({ state: "detached" });
  };
  await show_rooms(page);
  await room_link(page, "ivo, lena").waitFor();
  await look("list of rooms");
  await room_link(page, "incident").click();
  await page.getByRole("button", { name: "2 replies" }).waitFor();
  await article(page, "database looks fine").getByText("looks fine").click();
  await look("room with threads");

  await page.getByRole("button", { name: "2 replies" }).click();
  const thread = page.getByRole("complementary", { name: "Thread" });
  await thread.getByText("roll back").waitFor();
  await look("thread");
  await close(thread);
  await room_menu(page, "Pinned messages");
  const pins = page.getByRole("complementary", { name: "Pinned messages" });
  await pins.getByText("The runbook").waitFor();
  await look("pins");
  await close(pins);
  await show_rooms(page);
  await page.getByRole("button", { name: "Mentions and replies" }).click();
  const mentions = page.getByRole("complementary", { name: "Mentions and replies" });
  await mentions.getByText("status page").waitFor();
  await look("mentions");
  await close(mentions);

  for (const [name, text] of [
    ["Threads", "Which version"],
    ["Saved", "The runbook"],
  ]) {
    await show_rooms(page);
    await page.getByRole("button", { name }).click();
    const panel = page.getByRole("complementary", { name });
    await panel.getByText(text).waitFor();
    await look(name.toLowerCase());
    await close(panel);
  }

  const dialog = page.getByRole("dialog");
  for (const command of ["/whois lena", "/picture", "/group"]) {
    await composer(page).fill(command);
    await page.keyboard.press("Enter");
    await dialog.waitFor();
    await look(command.slice(1));
    await close(dialog);
  }
  for (const name of ["Settings", "New direct message", "Join or create a room"]) {
    await show_rooms(page);
    await page.getByRole("button", { name }).click();
    await dialog.waitFor();
    await look(name.toLowerCase());
    await close(dialog);
  }
  await room_menu(page, "Notifications…");
  await dialog.getByText("Add an ntfy topic").click();
  await look("notifications");
  await close(dialog);
  await composer(page).pressSequentially("/");
  await page.getByRole("listbox", { name: "Commands" }).waitFor();
  await look("completion of commands");
  await composer(page).fill("/help");
  await page.keyboard.press("Enter");
  await dialog.waitFor();
  await look("commands");
  await close(dialog);
}
