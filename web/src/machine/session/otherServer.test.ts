/** Tests a member's tab while another server answers in place of the chat. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { ServerFrame } from "../../protocol/frames";
import { DEFAULT_LIMITS } from "../../protocol/limits";
import { deleteCopy } from "../offline/storing";
import { TestClient } from "../testClient";
import { MY_UID, sessionFrame, wireMessage } from "../testFrames";
import { onErrorPage, returnToKeptSignIn, signInAtOtherServer } from "./otherServer";
import { chooseName } from "./session";

const CASES = JSON.parse(
  readFileSync(new URL("../../../../tests/cases/token-verdicts.json", import.meta.url), "utf8"),
) as { case: string; answer: object; verdict: string | null }[];
const UNKNOWN = { type: "error", code: "bad_token", message: "no", retry_after_ms: 1000 };

/** Returns a member with an offline copy, who has just got this answer to the token. */
function answered(frame: object): TestClient {
  const client = new TestClient();
  const room = { room: "lobby", reset: { key: "k", from: 0, saved: [] }, messages: [wireMessage(1)] };
  client.node.override("offline_copy", ({ type }) => ({ type, persist: true, since: {}, rooms: [room] }));
  client.startAsMember();
  client.settle();
  client.loseConnection();
  answer(client, { ...frame, ...("uid" in frame && { uid: MY_UID }) });
  return client;
}

/** Opens the next connection, and answers its sign-in, which it returns. */
function answer(client: TestClient, frame: object): unknown {
  client.dispatch({ type: "retry_due", serial: client.state.connection.serial });
  client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
  const signIn = client.takeSent().findLast(({ type }) => type === "user_join");
  client.receive({ ...frame, re: signIn?.re } as ServerFrame);
  return signIn;
}

const hasCopy = ({ state, effects }: TestClient) =>
  state.offline.copy.rooms.size > 0 && !effects.some((it) => it.type === "store_copy" && it.copy === null);

test.each(CASES)("$case: $verdict", ({ answer, verdict }) => {
  const client = answered(answer);
  expect(hasCopy(client)).toBe(verdict !== "revoked");
  if (verdict === "revoked") return;
  expect(client.saved["token"]).not.toBe("renewed");
  expect(client.effects.map(({ type }) => type)).not.toContain("forget_token");
  if (verdict !== null) expect(client.state.connection.obstacle).toEqual({ kind: verdict });
});

test("the chat that comes back gets the token, and the banner goes", () => {
  const client = answered(UNKNOWN);
  const { token } = client.state;
  expect(answer(client, { ...sessionFrame(0), guest: false })).toMatchObject({ token });
  expect(client.state.connection).toMatchObject({ phase: "up", obstacle: null });
});

test("the banner names what the last attempt has met", () => {
  const client = answered(UNKNOWN);
  const { connection } = client.state;
  client.dispatch({ type: "retry_due", serial: connection.serial });
  client.dispatch({ type: "connection_closed", serial: connection.serial });
  expect(connection.obstacle).toBeNull();
  client.run(onErrorPage, 404);
  expect(connection.obstacle).toEqual({ kind: "error_page", status: 404 });
  answer(client, { type: "error", code: "unavailable", message: "it waits" });
  expect(connection.obstacle).toEqual({ kind: "not_ready", message: "it waits" });
});

test("a failed sign-in at the other server changes nothing", () => {
  const client = answered(UNKNOWN);
  const saved = { ...client.saved };
  const token = client.state.token;
  client.run(signInAtOtherServer);
  client.run(chooseName, "mia");
  answer(client, { type: "error", code: "bad_password", message: "invite-only" });
  client.run(returnToKeptSignIn);
  expect(answer(client, UNKNOWN)).toMatchObject({ token });
  expect([hasCopy(client), client.saved]).toEqual([true, saved]);
});

test("another account gets neither the copy nor the loaded messages", () => {
  const client = answered(UNKNOWN);
  client.advance(2000);
  client.run(signInAtOtherServer);
  client.run(chooseName, "zoe");
  answer(client, { ...sessionFrame(0), user: "zoe", uid: "zoe" });
  expect(client.effects).toContainEqual({ type: "store_copy", copy: null });
  expect([client.state.offline.copy.rooms.size, client.lobby.timeline.length]).toEqual([0, 0]);
});

test("deleting the copy keeps the token", () => {
  const client = answered(UNKNOWN);
  const { token } = client.state;
  client.advance(2000);
  expect(client.run(deleteCopy)).toContainEqual({ type: "store_copy", copy: null });
  expect([client.lobby.timeline.length, client.state.token]).toEqual([0, token]);
});

const OLD_GREETING = {
  type: "connect",
  protocol: 1,
  server: "chat/0.6.9",
  node: "n1",
  time: 1,
  limits: DEFAULT_LIMITS,
} as const;

test("a server that is too old is left at its greeting, and the token, the copy and unsent messages wait for its upgrade", () => {
  const client = answered(OLD_GREETING);
  client.submitText("hello", "n1");
  expect(client.state.connection).toMatchObject({ phase: "waiting", obstacle: { kind: "too_old" } });
  expect(hasCopy(client)).toBe(true);
  client.dispatch({ type: "retry_due", serial: client.state.connection.serial });
  client.connect();
  expect([client.node.messages.at(-1)?.text, client.outbox()]).toEqual(["hello", []]);
});

test("the sign-in page says that the server is too old", () => {
  const client = new TestClient();
  client.start();
  client.run(chooseName, "mia");
  client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
  client.receive(OLD_GREETING);
  expect(client.state.signInForm.problem).toContain("ask its operator to upgrade it");
});
