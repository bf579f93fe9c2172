// A chat that has begun with `--team`, and the screens of its first day.

import { room_is_open } from "./browser.mjs";
import { run_chat, start, workspace } from "./programs.mjs";
import { DESKTOP } from "./team.mjs";

export const PASSWORD = "tea at four o'clock";
export const PUBLIC_URL = "https://chat.example.org/";

export const button = (page, name) => page.getByRole("button", { name, exact: true });
export const welcome = (page) => page.getByRole("dialog", { name: "Set up your team" });

/** Starts `chat up --team`. `open` opens a link on a new device; a link to `PUBLIC_URL` leads to the bridge. */
export async function new_team(browser, on_end, { name = "Acme", args = ["--public-url", PUBLIC_URL] } = {}) {
  const space = workspace();
  const up = await start("chat", ["up", "--team", name, "--ports", "0", "--web", "127.0.0.1:0", ...args], space);
  on_end(async () => {
    await up.kill();
    space.close();
  });
  const url = `http://${up.ready.web}/`;
  const open = async (link = url, device = DESKTOP) => {
    const page = await (await browser.newContext(device)).newPage();
    await page.goto(link.replace(PUBLIC_URL, url));
    return page;
  };
  const command = (...words) => run_chat(words, space.env());
  return { url, open, command, owner_link: /http\S+#code=\w+/.exec(up.output())[0] };
}

/** Fills in the form of an invitation or of the owner's link, and waits for the chat. */
export async function accept(page, name) {
  await page.getByLabel("Your name").fill(name);
  await page.getByLabel("New password").fill(PASSWORD);
  await page.keyboard.press("Enter");
  await page.getByTestId("typing").waitFor({ state: "attached" });
}

export async function add_rooms(page, ...rooms) {
  await page.getByLabel("Rooms to add").fill(rooms.join(", "));
  await button(page, "Add").click();
  await button(page, `Remove ${rooms.at(-1)} from the list`).waitFor();
}

export async function create_link(page) {
  await button(page, "Create the link").click();
  return page.getByRole("textbox", { name: "Invitation link" }).inputValue();
}

/** Opens each screen of a `new_team`, and calls `look` with the page and the screen's name. */
export async function each_welcome_view(team, device, look) {
  const owner = await team.open(team.owner_link, device);
  await owner.getByText("the owner of Acme").waitFor();
  await owner.getByLabel("Your name").fill("Olga Berg");
  await owner.getByText("olga.berg").waitFor();
  await look(owner, "owner link");
  await accept(owner, "olga");
  await button(owner, "Create the link").waitFor();
  await look(owner, "welcome");
  await add_rooms(owner, "general", "ops");
  const link = await create_link(owner);
  await owner.getByRole("img", { name: "QR code" }).locator("path[d]").waitFor();
  await look(owner, "welcome with a link");
  await owner.getByLabel("Rooms to add").fill("Release Planning");
  await button(owner, "Revoke the link").click();
  await look(owner, "welcome with questions");
  await owner.getByLabel("Rooms to add").fill("");
  await button(owner, "Done").click();

  const invited = await team.open(link, device);
  await invited.getByText("invites you to Acme").waitFor();
  await look(invited, "invitation");
  await button(invited, "Cancel").click();
  await invited.getByLabel("Your name").fill("Noor Haddad");
  await button(invited, "Use noor.haddad").waitFor();
  await look(invited, "sign-in page of a team");

  team.command("team", "set", "--access", "open", "--yes");
  await owner.getByRole("region", { name: "Open chat" }).waitFor();
  await room_is_open(owner);
  await look(owner, "warning of an open chat");
}
