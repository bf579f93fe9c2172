import { expect, test } from "vitest";
import type { Frame } from "../../protocol/frames";
import type { CodeQuestion } from "../model/codeQuestion";
import { TestClient } from "../testClient";
import { chooseName, leaveCodeQuestion } from "./session";
import { sessionFrame } from "../testFrames";

const SETUP = { id: "id", key: "KEY", url: "otpauth://totp/mia", recovery_codes: ["AAAA"] };
const JOIN = { type: "user_join", name: "mia", password: "tea at four" };

/** Refuses the last sign-in, after the question `asked` if there is one. */
function refuse(client: TestClient, asked?: CodeQuestion, error: Partial<Frame<"error">> = {}): void {
  const re = client.takeSent().at(-1)?.re ?? 0;
  if (asked) client.receive({ type: "second_factor_needed", ...(asked.setup && { setup: asked.setup }) });
  client.receive({ type: "error", re, code: "bad_password", message: "wrong", ...error });
}

function askedForCode(question: CodeQuestion): TestClient {
  const client = new TestClient();
  client.start();
  client.run(chooseName, "mia", JOIN.password);
  client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
  refuse(client, question);
  return client;
}

test("the question for a code is no mistake, and the code precedes the repeated sign-in", () => {
  const client = askedForCode({});
  expect(client.state.signInForm).toMatchObject({ question: {}, problem: null, busy: false });
  client.run(chooseName, "mia", JOIN.password, "123456");
  const sent = client.takeSent();
  expect(sent).toMatchObject([{ type: "one_time_code", code: "123456" }, JOIN]);
  client.receive(sessionFrame(sent[1]?.re));
  expect(JSON.stringify([client.state, client.effects])).not.toMatch(/123456|tea at/);
});

test("a setup outlasts a wrong code, a wait and a lost connection", () => {
  const client = askedForCode({ setup: SETUP });
  client.run(chooseName, "mia", JOIN.password, "000000");
  refuse(client, {});
  expect(client.state.signInForm).toMatchObject({ question: { setup: SETUP }, problem: "wrong" });
  client.run(chooseName, "mia", JOIN.password, "000000");
  refuse(client, undefined, { code: "rate_limited", retry_after_ms: 2000 });
  expect(client.state.signInForm.problem).toBe("Too many wrong codes. Try again in 2 s.");
  client.loseConnection();
  client.run(chooseName, "mia", JOIN.password, "123456");
  client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
  expect(client.takeSent()).toMatchObject([{ type: "one_time_code", code: "123456", setup: "id" }, JOIN]);
});

test("a password that has changed meanwhile leads back to its field", () => {
  const client = askedForCode({});
  client.run(chooseName, "mia", JOIN.password, "123456");
  refuse(client);
  expect(client.state.signInForm).toMatchObject({ question: null, problem: "wrong" });
});

test("a sign-in after leaving the question has no code", () => {
  const client = askedForCode({});
  client.run(leaveCodeQuestion);
  client.run(chooseName, "mia", JOIN.password);
  expect(client.takeSent()).toMatchObject([JOIN]);
});
