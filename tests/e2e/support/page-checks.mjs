// Contains functions that many tests of the web app use.

import { messages, open_or_create_room } from "./browser.mjs";
import { expect } from "./test.mjs";

export const connection = (page) => page.getByRole("status", { name: "Connection" });
export const article = (page, text) => page.locator("article", { hasText: text });

/** Waits until the web app reports this connection state. */
export const is = (page, state, deadline_ms = 15_000) =>
  connection(page).and(page.locator(`[data-state="${state}"]`)).waitFor({ timeout: deadline_ms });

/** Waits until the web app shows these texts as sent messages, each once and in this order. */
export async function shows(page, expected, deadline_ms = 15_000) {
  const found = async () =>
    (await messages(page)).flatMap((message) => {
      const text = expected.find((one) => message.text.split("\n").includes(one));
      return text === undefined ? [] : [{ text, status: message.status }];
    });
  const wanted = expected.map((text) => ({ text, status: "sent" }));
  await expect.poll(found, { timeout: deadline_ms, intervals: [100] }).toEqual(wanted);
}

/** A toast disappears after six seconds, so an assertion that none has appeared must not wait that long. */
export const WHILE_TOASTS_LAST = { timeout: 3000 };

/** Types a name into the dialog that joins or creates a room. */
export async function type_room(page, room) {
  await page.getByRole("button", { name: "Join or create a room" }).click();
  await page.getByRole("textbox", { name: "Room to join or create" }).fill(room);
}

export async function new_private_room(page) {
  await type_room(page, "");
  await page.getByRole("button", { name: "New private room" }).click();
}

/** Chooses an item in the menu of the current room. */
export async function room_menu(page, item) {
  await page.getByRole("button", { name: /^More for this / }).click();
  await page.getByRole("menuitem", { name: item }).click();
}

/** Opens the settings, calls `act` with their dialog, and closes it. */
export async function in_settings(page, act) {
  await page.getByRole("button", { name: "Settings" }).click();
  const dialog = page.getByRole("dialog", { name: "Settings" });
  await act(dialog);
  await dialog.getByRole("button", { name: "Close" }).click();
}

/** Opens a room by its name. */
export async function enter(page, room) {
  await type_room(page, room);
  await page.keyboard.press("Enter");
  // The web app asks again if the name is similar to another room's.
  const heading = page.getByRole("heading", { name: room, level: 1 });
  await heading.or(page.getByRole("button", { name: "Create the public room" })).waitFor();
  await open_or_create_room(page);
}

/** Opens the menu for the user's account, and chooses an item. */
export async function account(page, item) {
  await page.getByRole("button", { name: /: your account$/ }).click();
  await page.getByRole("menuitem", { name: item }).click();
}

/**
 * Signs out a guest. The web app first warns the guest about what will be lost, so this function also confirms the dialog.
 */
export async function sign_out(page) {
  await account(page, "Sign out");
  await page.getByRole("dialog").getByRole("button", { name: "Sign out" }).click();
}

/**
 * On a busy machine, a WebSocket may take so long to open that the web app closes it and polls instead. The browser then
 * logs this warning, which does not indicate a bug in the web app.
 */
const LATE_SOCKET = "WebSocket is closed before the connection is established";

/** Chromium logs this warning when the web app finds out that its sound is blocked. */
const BLOCKED_SOUND = "The AudioContext was not allowed to start";

const is_missing_file = (message) => message.text().includes("status of 404") && message.location().url.includes("/files/");

/**
 * Starts recording the page's console errors, console warnings and uncaught exceptions. In a story that `removes_files`,
 * a preview may be requested just too late.
 */
export function complaints(page, { removes_files = false } = {}) {
  const seen = [];
  page.on("console", (message) => {
    const isExpected =
      [LATE_SOCKET, BLOCKED_SOUND].some((text) => message.text().includes(text)) ||
      (removes_files && is_missing_file(message));
    if (["error", "warning"].includes(message.type()) && !isExpected) seen.push(message.text());
  });
  page.on("pageerror", (error) => seen.push(String(error)));
  return seen;
}

/** Returns a metric of the web bridge. */
export async function figure(web, name) {
  const text = await (await fetch(`http://${web.ready.web}/metrics`)).text();
  const line = text.split("\n").find((one) => one.startsWith(`${name} `) || one.startsWith(`${name}{`));
  if (line === undefined) throw new Error(`no ${name} in\n${text}`);
  return Number(line.split(" ").at(-1));
}

/** Chooses an item in the menu of the message whose toolbar is shown. `how` is "click" or "tap". */
export async function message_action(page, item, how = "click") {
  await page.getByRole("button", { name: "More actions" })[how]();
  await page.getByRole("menuitem", { name: item })[how]();
}
