import { expect, test } from "vitest";
import { emptyLists } from "../machine/model/state";
import { TestClient } from "../machine/testClient";
import { loadFormerUser, saveFormerUser } from "./formerUser";
import { losesBySigningOut, signOutHere } from "./signOut";
import { TestBrowser } from "./testBrowser";

test.each([true, false])(
  "signing out leaves no credential, and revokes a member's token: %s",
  async (isMember) => {
    const browser = new TestBrowser();
    browser.node.isMember = isMember;
    const chat = await browser.open(isMember ? {} : { member: null });
    saveFormerUser({ name: "guest", token: "former" });
    signOutHere(chat);
    await browser.pass();
    const revocation = { keepalive: true, body: [{ token: "token", brief: true }, { type: "sign_out" }] };
    expect(browser.fetched).toMatchObject([
      { method: "DELETE", url: "/files/pass", keepalive: true },
      ...(isMember ? [revocation] : []),
    ]);
    expect([chat.state.me, browser.saved("token"), loadFormerUser()]).toEqual([null, null, null]);
  },
);

test("guests, and members with unsent texts, lose something by signing out", () => {
  const writer = TestClient.member();
  writer.submitText("hello", "n1");
  const clients = [
    TestClient.member(),
    TestClient.inLobby(),
    writer,
    TestClient.member([], { lists: { ...emptyLists(), unsent: ["&ops hi"] } }),
  ];
  expect(clients.map(({ state }) => losesBySigningOut(state))).toEqual([false, true, true, true]);
});

test.each([true, false])(
  "the user is told how to revoke the token unless a server has: %s",
  async (answers) => {
    const browser = new TestBrowser();
    browser.node.isMember = true;
    const chat = await browser.open();
    if (answers)
      browser.routes["/send"] = () => Response.json({ frames: [{ type: "session" }, { type: "ok" }] });
    signOutHere(chat);
    await browser.pass();
    expect(chat.state.signInForm.notice === null).toBe(answers);
  },
);
