import { afterAll, beforeAll, afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { currentRoom, initialState, type State } from "../machine/model/state";
import { chooseName } from "../machine/session/session";
import { TestClient } from "../machine/testClient";
import { errorFrame, only, sessionFrame, wireMessage } from "../machine/testFrames";
import type { ClientFrame } from "../protocol/frames";
import type { Chat } from "./runtime";
import { saveValue } from "./storage";
import { TestBrowser } from "./testBrowser";

const START = "https://id.example/start";
const SIGNED_OUT = { name: null, member: null, uid: null, token: null };

let browser: TestBrowser;
let signOn: typeof import("./signOn");

/** The module remembers the provider for as long as it is loaded. */
async function reload(): Promise<void> {
  vi.resetModules();
  signOn = await import("./signOn");
}

afterAll(() => void vi.resetModules());
afterEach(() => signOn.cancel());

beforeEach(() => {
  browser = new TestBrowser();
  const session = (token: string) => ({
    ...sessionFrame(undefined),
    guest: false,
    token,
    ...(token === "zoe" && { user: token, uid: token }),
  });
  const signIn = (request?: ClientFrame) =>
    request && "token" in request && request.token !== "bad"
      ? session(request.token)
      : errorFrame("bad_token");
  browser.node.room("ops");
  browser.node.override("user_join", signIn);
  browser.routes["/send"] = ({ body }) => Response.json({ frames: [signIn((body as ClientFrame[])[0])] });
  browser.routes["/signon"] = () => Response.json({ label: "Acme", start: START });
});

function finishWith(body: object): void {
  browser.routes["/signon/finish"] = () => Response.json(body);
}

/** Opens the web app as the provider does at the end of a sign-on that began at `place`. */
function returnWith(body: object, saved = {}, place: Partial<State> = { current: "ops" }): Promise<Chat> {
  signOn.rememberPlace({ ...initialState(), ...place });
  finishWith(body);
  browser.location.hash = "#signon";
  return browser.open(saved);
}

describe("with a provider", () => {
  beforeAll(reload);

  test("a member returns to the room from which they left", async () => {
    const { state } = await returnWith({ token: "new" }, SIGNED_OUT);
    expect(state).toMatchObject({ token: "new", current: "ops", connection: { phase: "up" } });
    expect([signOn.step().kind, location.hash, Object.keys(sessionStorage), browser.revokedTokens()]).toEqual(
      ["none", "", [], []],
    );
    signOn.rememberPlace({ ...state, current: "tea" });
    expect(Object.values(sessionStorage)).toEqual(["tea"]);
  });

  test("a link to a message outlasts the sign-on", async () => {
    browser.node.messages = [wireMessage(1)];
    const { state } = await returnWith({ token: "new" }, SIGNED_OUT, { linkedMessage: "bob.1" });
    expect(currentRoom(state)?.reading.jumpTarget).toBe("bob.1");
  });

  test("a member who signs on again stays the same device", async () => {
    const { state } = await returnWith({ token: "new" });
    expect([state.token, state.current, browser.revokedTokens(), browser.sockets.length]).toEqual([
      "token",
      "ops",
      ["new"],
      2,
    ]);
  });

  test.each([
    [true, "zoe", "token"],
    [false, "mia", "zoe"],
  ])("another user is let in only after a question, answered %s", async (agrees, name, revoked) => {
    const chat = await returnWith({ token: "zoe" });
    const step = signOn.step();
    expect([step.kind, chat.state.overlay.kind, chat.state.name]).toEqual(["other_user", "sign_on", "mia"]);
    if (agrees && step.kind === "other_user") signOn.enter(chat, step.session);
    else signOn.cancel();
    await browser.pass();
    expect([chat.state.name, chat.state.current, browser.revokedTokens(), signOn.step().kind]).toEqual([
      name,
      "lobby",
      [revoked],
      "none",
    ]);
    signOn.rememberPlace(chat.state);
    expect(Object.values(sessionStorage)).toEqual(["lobby"]);
  });

  test.each([
    ["lobby", {}, "general", 1],
    ["ops", {}, "ops", 1],
    ["lobby", { password: "tea" }, "lobby", 0],
  ])("an unknown person from %s who adds %j lands in %s", async (current, fields, room, profiles) => {
    browser.node.override("team", () => ({ type: "team", rooms: ["general"] }));
    browser.node.override("profile", () => ({ type: "directory", people: [], apps: [] }));
    const chat = await returnWith({ name: "mia", taken: true }, SIGNED_OUT, { current });
    expect(signOn.step()).toEqual({ kind: "new", name: "mia", isTaken: true });
    finishWith({ token: "new" });
    const choice = { name: "mia", ...fields };
    expect(await signOn.choose(chat, choice, "Mia Berg")).toBeNull();
    await browser.pass();
    await browser.reconnect();
    expect(browser.fetched.map(({ body }) => body)).toContainEqual(choice);
    expect([chat.state.current, only("profile", browser.sent).length]).toEqual([room, profiles]);
  });

  test.each([
    [{ code_needed: "type the code" }, { code: "bad_password", needsCode: true }, "new"],
    [errorFrame("not_joined"), { code: "not_joined" }, "failed"],
    [[], { code: "unavailable" }, "new"],
    [{ token: "zoe" }, null, "none"],
  ])("the answer %j to a choice", async (body, refusal, kind) => {
    const chat = await returnWith({ name: "mia" });
    finishWith(body);
    expect([await signOn.choose(chat, { name: "mia" }, null), signOn.step().kind]).toMatchObject([
      refusal,
      kind,
    ]);
  });

  test.each([
    [errorFrame("not_joined"), {}, "sign_on"],
    [{ token: "bad" }, SIGNED_OUT, "none"],
  ])("a failure needs a dialog only over the chat (%#)", async (body, saved, overlay) => {
    const { state } = await returnWith(body, saved);
    expect([signOn.step().kind, state.overlay.kind]).toEqual(["failed", overlay]);
  });

  test("#terminal leads to the provider, and then to the code for a device", async () => {
    const chat = await browser.open(SIGNED_OUT);
    await signOn.followLink(chat, "terminal");
    expect(browser.location.assign).toHaveBeenCalledWith(START);
    browser.routes["/signon/finish"] = () =>
      new Promise((resolve) => setTimeout(resolve, 100, Response.json({ token: "new" })));
    void signOn.followLink(chat, "signon");
    await browser.pass();
    expect(signOn.step().kind).toBe("finishing");
    await browser.pass(100);
    expect(chat.state.overlay.kind).toBe("device");
  });

  test.each(["signon", "terminal"])("a room may be named %s", async (name) => {
    finishWith(errorFrame("not_joined"));
    browser.location.hash = name;
    const { state } = await browser.open({ rooms: JSON.stringify(["lobby", name]) });
    expect([state.current, signOn.step().kind]).toEqual([name, "none"]);
  });

  test("only a guest's token is offered for the new account", () => {
    const guests = ["name", "token", "member"].map((key) => (saveValue(key, key), signOn.savedGuest()));
    expect(guests).toEqual([null, { name: "name", token: "token" }, null]);
  });
});

test("a link fails while the bridge is silent, and names a room if it has no provider", async () => {
  await reload();
  const client = TestClient.inLobby();
  delete browser.routes["/signon"];
  await signOn.followLink(client, "terminal");
  expect(signOn.step().kind).toBe("failed");
  browser.routes["/signon"] = () => new Response(null, { status: 204 });
  await signOn.followLink(client, "terminal");
  expect(client.state.current).toBe("terminal");
});

test("without single sign-on, a guest who follows a link to #terminal joins that room", async () => {
  await reload();
  browser.routes["/signon"] = () => new Response(null, { status: 204 });
  browser.node.restore();
  browser.node.isMember = false;
  browser.location.hash = "#terminal";
  const { state, run } = await browser.open(SIGNED_OUT);
  run(chooseName, "mia");
  await browser.pass();
  expect(signOn.provider()).toBeNull();
  expect(browser.location.assign).not.toHaveBeenCalled();
  expect(currentRoom(state)).toMatchObject({ name: "terminal", phase: "open" });
});
