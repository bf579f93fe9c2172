// Finds its way through the Administration and Settings views.

import { account } from "./page-checks.mjs";

/** Presses these buttons of the open dialog, one after the other. */
export async function press(page, ...names) {
  for (const name of names) await page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
}

/** Opens the Administration view, and presses a section, a row, an action and so on. */
export async function administer(page, ...names) {
  await account(page, "Administration");
  await press(page, ...names);
}

export async function settings(page, ...names) {
  await account(page, "Settings");
  await press(page, ...names);
}

/** Returns the link, URL or token that a change has answered with. */
export const credential = (page, name) => page.getByRole("textbox", { name, exact: true }).inputValue();

export const table_row = (page, text) => page.getByRole("dialog").getByRole("row").filter({ hasText: text });
