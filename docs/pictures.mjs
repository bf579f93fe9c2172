// Makes the manual's pictures of the web app from the real programs: node docs/pictures.mjs
// (after `cargo build --bins` and `npm ci` in web/; needs chromium, as ./test does, and Inter as the system font).
// docs/terminal-pictures.mjs makes the pictures of the terminal client.

import { join } from "node:path";

import { FULL_CHROMIUM, launch } from "../tests/e2e/support/browser.mjs";
import { lived_in_team } from "../tests/e2e/support/lived-in-team.mjs";
import { root } from "../tests/e2e/support/programs.mjs";
import { room_link } from "../tests/e2e/support/team.mjs";
import { accept, add_rooms, create_link, new_team } from "../tests/e2e/support/welcome.mjs";

const images = join(root, "docs/images");
const browser = await launch();
const full_browser = await launch(FULL_CHROMIUM);
const endings = [() => browser.close(), () => full_browser.close()];
const on_end = (end) => endings.push(end);

try {
  const northwind = await lived_in_team(browser, on_end);
  const maya = await northwind.sign_in("maya.lindqvist", { viewport: { width: 1280, height: 760 }, reducedMotion: "reduce" });
  await room_link(maya, "incidents").click();
  await maya.getByRole("button", { name: "4 replies" }).click();
  await maya.getByRole("button", { name: "Threads", exact: true }).waitFor();
  await maya.getByText("0.2 s behind").waitFor();
  await maya.getByText("can you update the status page?").last().scrollIntoViewIfNeeded();
  await maya.mouse.move(5, 5);
  for (const colorScheme of ["dark", "light"]) {
    await maya.emulateMedia({ colorScheme });
    await maya.locator(`html[data-theme=${colorScheme}]`).waitFor();
    await maya.screenshot({ path: join(images, `browser-${colorScheme}.png`) });
  }

  // The headless shell would say that notifications are blocked.
  const team = await new_team(full_browser, on_end);
  const owner = await team.open(team.owner_link, { viewport: { width: 1000, height: 740 }, permissions: ["notifications"] });
  await accept(owner, "olga");
  await add_rooms(owner, "general", "ops");
  await create_link(owner);
  await owner.getByRole("img", { name: "QR code" }).locator("path[d]").waitFor();
  await owner.mouse.move(5, 5);
  await owner.screenshot({ path: join(images, "browser-welcome.png") });
} finally {
  for (const end of endings) await end();
}
