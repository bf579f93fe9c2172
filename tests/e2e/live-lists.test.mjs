// Tests that every list in the web app follows what others do while it is open.

import { readFileSync } from "node:fs";

import { administer, press, table_row } from "./support/administration.mjs";
import { say } from "./support/browser.mjs";
import { complaints, enter, is, room_menu } from "./support/page-checks.mjs";
import { root } from "./support/programs.mjs";
import { choose, png } from "./support/sample-files.mjs";
import { article, composer } from "./support/stack.mjs";
import { empty_team, room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const ROOM = "&leads";

const side_panel = (page, name) => page.getByRole("complementary", { name, exact: true });
const click = (page, name) => page.getByRole("button", { name }).first().click();

async function search(page, words) {
  if (!(await side_panel(page, "Search").isVisible())) await page.keyboard.press("Control+Shift+f");
  await page.getByRole("textbox", { name: "Words to find" }).fill(words);
  await page.keyboard.press("Enter");
}

/**
 * Every view that shows messages outside their room, by the name of its panel. `open` shows the message with the file
 * `name`. A view that `shows_only_files` does not change with the rest of the text. One that `gains_nothing` has to be
 * opened again for a new message.
 */
const VIEWS = {
  thread: {
    title: "Thread",
    gains_nothing: true,
    open: async (page) => {
      await page.getByRole("log").getByRole("button", { name: /1 reply/ }).last().click();
    },
  },
  pins: { title: "Pinned messages", open: (page) => click(page, "Pinned messages") },
  mentions: { title: "Mentions and replies", open: (page) => click(page, /^Mentions and replies/) },
  files: { title: "Files", open: (page) => room_menu(page, "Files"), shows_only_files: true },
  threads: { title: "Threads", open: (page) => click(page, /^Threads/) },
  saved: { title: "Saved", open: (page) => click(page, /^Saved$/) },
  search: { title: "Search", open: (page) => search(page, "plan"), gains_nothing: true },
  viewer: {
    find: (page) => page.getByRole("dialog", { name: "Image" }),
    open: (page, name) => page.getByRole("log").getByRole("link", { name: `Image ${name}` }).click(),
    shows_only_files: true,
  },
};

test("the table of views has every panel", () => {
  const source = readFileSync(`${root}/web/src/machine/model/state.ts`, "utf8");
  const [, union] = /export type Panel =([^;]+);/.exec(source);
  const panels = union.match(/\w+/g).filter((panel) => panel !== "none");
  expect(Object.keys(VIEWS)).toEqual(expect.arrayContaining(panels));
});

test("every open view follows an edit, a deletion and lost access", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const maya = await team.member("maya");
  const ivo = await team.member("ivo");
  const must = async (client, request) => {
    const answer = await client.ask(request);
    expect(answer.message ?? "", request.type).toBe("");
    return answer;
  };
  await must(ivo, { type: "create", room: ROOM });
  const author = await team.sign_in("ivo");
  await room_link(author, "leads").click();
  const page = await team.sign_in("maya");
  const seen = complaints(page, { removes_files: true });

  /** Lets ivo write a message that belongs in every list of maya's. */
  const post = async (word) => {
    await choose(author, { [`${word}.png`]: png(40, 30) });
    await say(author, `@maya plan ${word}`);
    await article(author, word).and(author.locator("[data-status=sent]")).waitFor();
    const message = (await ivo.ask({ type: "history", room: ROOM })).messages.at(-1);
    const { id } = message;
    await must(ivo, { type: "react", room: ROOM, id, emoji: "📌", on: true });
    await must(ivo, { type: "send", room: ROOM, text: "see above", reply_to: id });
    await must(maya, { type: "save", id });
    await article(page, word).getByRole("button", { name: /1 reply/ }).waitFor();
    return message;
  };

  for (const [name, view] of Object.entries(VIEWS))
    await test.step(name, async () => {
      await must(ivo, { type: "member", room: ROOM, user: "maya" });
      await room_link(page, "leads").click();
      const [kept, deleted] = [`${name}kept`, `${name}deleted`];
      const shown = view.find?.(page) ?? side_panel(page, view.title);
      const text = (word) => shown.getByText(word).first();
      const open = async (word) => {
        const message = await post(word);
        if (view.gains_nothing || !(await shown.isVisible())) await view.open(page, `${word}.png`);
        await expect(text(word)).toBeVisible();
        return message;
      };

      const { id, text: written } = await open(deleted);
      if (!view.shows_only_files) {
        await must(ivo, { type: "edit", room: ROOM, id, text: written.replace("plan", "plan corrected") });
        await expect(text("corrected")).toBeVisible();
      }
      await must(ivo, { type: "delete", room: ROOM, id });
      await expect(text(deleted)).toHaveCount(0);

      await open(kept);
      await must(ivo, { type: "member", room: ROOM, user: "maya", on: false });
      await expect(page.getByText(kept)).toHaveCount(0);
      if (await shown.isVisible()) await shown.getByRole("button", { name: /^Close/ }).click();
    });
  expect(seen).toEqual([]);
});

test("every list shows what waits in the outbox", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const maya = await team.member("maya", "lobby");
  const ivo = await team.member("ivo", "lobby");
  const page = await team.sign_in("maya");
  // The web app's changes get lost on their way, while its lists still load.
  await page.routeWebSocket(/\/ws\b/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((text) => /"type":"(edit|react)"/.test(text) || server.send(text));
  });
  await page.reload();
  await is(page, "online");
  await choose(page, { "sketch.png": png(40, 30) });
  await say(page, "plan one");
  await article(page, "plan one").and(page.locator("[data-status=sent]")).waitFor();
  const { id } = (await maya.ask({ type: "history", room: "lobby" })).messages.at(-1);
  await ivo.send("see above", { reply_to: id });
  await maya.ask({ type: "save", id });
  await article(page, "plan one").getByRole("button", { name: /1 reply/ }).waitFor();
  await composer(page).press("ArrowUp");
  await expect(composer(page)).toHaveValue("plan one");
  await say(page, "plan two");
  await article(page, "plan two").hover();
  await click(page, "More actions");
  await page.getByRole("menuitem", { name: /^Pin/ }).click();

  // The user's own message is no mention, and the viewer is no list.
  for (const [name, view] of Object.entries(VIEWS).filter(([name]) => !["mentions", "viewer"].includes(name)))
    await test.step(name, async () => {
      await view.open(page);
      const shown = side_panel(page, view.title);
      await expect(shown).toContainText("Waiting to be sent: your edit, your pin");
      if (!view.shows_only_files) await expect(shown).toContainText("plan two");
      await shown.getByRole("button", { name: /^Close/ }).click();
    });
});

test("search results follow their label, and a deletion in a room that the user has not joined", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("maya", "lobby", "alpha", "gamma");
  const ivo = await team.member("ivo", "other", "alpha", "gamma");
  const unjoined = await ivo.send("plan in other");
  for (const room of ["alpha", "gamma"]) await ivo.send(`plan in ${room}`, { room });
  const page = await team.sign_in("maya");
  const results = page.getByRole("group", { name: "Results" }).getByRole("listitem");

  await enter(page, "alpha");
  await search(page, "plan");
  await expect(results).toHaveCount(3);
  await page.getByRole("button", { name: "Close search" }).click();
  await ivo.ask({ type: "delete", room: "other", id: unjoined.id });
  await page.keyboard.press("Control+Shift+f");
  await expect(results).toHaveCount(2);

  await page.getByLabel("Only in #alpha").check();
  await expect(results).toHaveText([/plan in alpha/]);
  await room_link(page, "gamma").click();
  await expect(page.getByLabel("Only in #gamma")).toBeChecked();
  await expect(results).toHaveText([/plan in gamma/]);
});

test("an open schedule shows a cover, and a row's details show a colleague's change", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("olga");
  await team.member("ben");
  team.people("user", "role", "olga", "owner");
  team.people("group", "rotate", "oncall", "olga");
  const page = await team.sign_in("olga");

  await composer(page).fill("/oncall");
  await page.keyboard.press("Enter");
  await table_row(page, "olga").first().waitFor();
  team.people("group", "cover", "oncall", "ben", "--until", "tomorrow 18:00");
  await expect(table_row(page, "ben")).toHaveCount(1);
  await press(page, "Close");

  await administer(page, "People", "ben");
  const role = page.getByRole("dialog").getByRole("definition").filter({ hasText: /^(member|administrator)$/ });
  await expect(role).toHaveText("member");
  team.people("user", "role", "ben", "administrator");
  await expect(role).toHaveText("administrator");
});
