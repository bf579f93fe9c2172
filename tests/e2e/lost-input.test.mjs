// Tests that the web app keeps what was typed when a request fails, and claims nothing about one whose answer was lost.

import { say } from "./support/browser.mjs";
import { article, is, message_action } from "./support/page-checks.mjs";
import { button, code_of, read_setup, type_code } from "./support/second-factor.mjs";
import { empty_team, PASSWORD } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

/** Signs ann in, over a connection that the story can cut. */
async function ann_with_weak_connection(browser, on_end) {
  const team = await empty_team(browser, on_end);
  const ann = await team.member("ann", "lobby");
  const page = await team.sign_in("ann");
  let is_down = false;
  let last_request = null;
  let current;
  const cut = () => {
    is_down = true;
    return current.close();
  };
  await page.route(/\/(send|poll)\b/, (route) => route.abort());
  await page.routeWebSocket(/\/ws\b/, (socket) => {
    if (is_down) return socket.close();
    current = socket;
    const server = socket.connectToServer();
    let unanswered;
    socket.onMessage((text) => {
      if (last_request && text.includes(last_request)) unanswered = JSON.parse(text).re;
      server.send(text);
    });
    server.onMessage((text) => {
      if (unanswered === undefined) return socket.send(text);
      if (JSON.parse(text).re === unanswered) return cut();
    });
  });
  await page.reload();
  await is(page, "online");
  const connection = {
    cut: async () => {
      await cut();
      await button(page, "Try now").waitFor({ state: "attached" });
    },
    /** The node carries out the next request with this text, and the connection breaks in place of its answer. */
    lose_answer_to: (text) => (last_request = text),
    restore: () => {
      last_request = null;
      is_down = false;
      return page.evaluate(() => dispatchEvent(new Event("online")));
    },
  };
  return { ann, page, connection };
}

test("without a connection, a reminder's form stays open, and a command stays in the composer", async ({ browser, on_end }) => {
  const { ann, page, connection } = await ann_with_weak_connection(browser, on_end);
  const composer = page.getByRole("textbox", { name: "Message" });
  await ann.send("renew the certificate");
  await article(page, "renew the certificate").waitFor();
  await connection.cut();
  for (const command of ["/status at lunch", "/pause monitor 1h db9"]) {
    await say(page, command);
    await expect(page.getByTestId("note")).toHaveText("There is no connection at the moment.");
    await expect(composer).toHaveValue(command);
  }

  await article(page, "renew the certificate").hover();
  await message_action(page, "Remind me…");
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("At another time").fill(`${new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 10)}T09:00`);
  await button(page, "Set").click();
  await dialog.getByText("There is no connection at the moment.").waitFor();
  await connection.restore();
  await dialog.getByText("The connection is back.").waitFor();
  await button(page, "Set").click();
  await page.getByText("Saved. Reminder:").waitFor();
  await expect(dialog).toHaveCount(0);

  await say(page, "/pause nosuch 1h");
  await expect(dialog.getByRole("alert")).not.toBeEmpty();
  await button(page, "Cancel").click();
  await expect(composer).toHaveValue("/pause nosuch 1h");
});

test("after a lost answer, the web app shows that two-factor authentication is on, and hints at the new password", async ({ browser, on_end }) => {
  const { page, connection } = await ann_with_weak_connection(browser, on_end);
  await say(page, "/2fa on");
  const { key } = await read_setup(page);
  await page.getByLabel("Your password").fill(PASSWORD);
  connection.lose_answer_to('"action":"on"');
  await type_code(page, code_of(key));
  await page.getByText("it may have done this").waitFor();
  await connection.restore();
  await page.getByText("It is on.").waitFor();

  await page.keyboard.press("Escape");
  await say(page, "/password");
  await page.getByLabel("Current password").fill(PASSWORD);
  await page.getByLabel("New password").fill("coffee at nine");
  connection.lose_answer_to("coffee at nine");
  await page.keyboard.press("Enter");
  await page.getByText("it may have done this").waitFor();
  await connection.restore();
  await page.getByText("Your password has probably been changed").waitFor();
});

test("a reload names the files that a waiting message has lost", async ({ browser, on_end }) => {
  const { page, connection } = await ann_with_weak_connection(browser, on_end);
  await connection.cut();
  await page.locator("input[type=file]").setInputFiles({ name: "notes.txt", mimeType: "text/plain", buffer: Buffer.from("abc") });
  await say(page, "here they are");
  await page.getByText("Keep this tab open").waitFor();
  page.on("dialog", (question) => question.accept());
  await page.reload();
  await connection.restore();
  await is(page, "online");
  await expect(page.getByTestId("note")).toHaveText("Not sent, and no longer attached: notes.txt. Attach it again.");
  await expect(page.getByRole("textbox", { name: "Message" })).toHaveValue("here they are");
});
