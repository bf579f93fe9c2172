import { expect, test } from "vitest";
import { TestClient } from "../machine/testClient";
import { errorFrame, sessionFrame } from "../machine/testFrames";
import { joinOrSignIn, lookUpCode, takeConversations } from "./codeRequests";
import { loadTeamName } from "./teamName";
import { TestBrowser } from "./testBrowser";

const SESSION = sessionFrame(undefined);
const QUIT = { type: "quit" };
const TAKEN = errorFrame("name_taken", { member: true, suggestion: "mia-2" });

/** Lets the bridge answer with these bodies in turn. Returns a function that returns the requests' bodies. */
function answer(...bodies: object[]): () => unknown[] {
  const browser = new TestBrowser();
  browser.routes["/send"] = () => Response.json(bodies.shift());
  return () => browser.fetched.map(({ body }) => body);
}

test("a one-time code precedes the sign-in, whose session ends at once", async () => {
  const sent = answer({ frames: [{ type: "done" }, SESSION] });
  const code = { type: "one_time_code", code: "123456" } as const;
  expect(await joinOrSignIn("T", "mia", "tea", code)).toEqual(SESSION);
  expect(sent()).toEqual([[code, { type: "user_join", ticket: "T", name: "mia", password: "tea" }, QUIT]]);
});

test("a member who opens an invitation signs in without it", async () => {
  const sent = answer(TAKEN, { frames: [SESSION] });
  expect(await joinOrSignIn("T", "mia", "tea", null)).toEqual(SESSION);
  expect(sent()[1]).toEqual([{ type: "user_join", name: "mia", password: "tea" }, QUIT]);
});

test("a member's name with another password gets a proposal", async () => {
  answer(TAKEN, errorFrame("bad_password"));
  expect(await joinOrSignIn("T", "mia", "tea", null)).toMatchInlineSnapshot(`
    {
      "asked": undefined,
      "code": "name_taken",
      "member": true,
      "message": "The name mia is taken, and this password does not sign in to it. For a new account, take mia-2.",
      "suggestion": "mia-2",
      "type": "error",
    }
  `);
});

test.each([
  [[errorFrame("bad_token")], { code: "bad_token" }],
  [[TAKEN, errorFrame("rate_limited")], { code: "rate_limited" }],
  [
    [TAKEN, { ...errorFrame("bad_password"), second_factor_needed: { type: "second_factor_needed" } }],
    { code: "bad_password", asked: { type: "second_factor_needed" } },
  ],
  [[{ frames: [{ type: "done" }] }], { code: "unavailable" }],
  [[], { code: "unavailable" }],
])("other failures reach the form (%#)", async (bodies, refusal) => {
  answer(...bodies);
  expect(await joinOrSignIn("T", "mia", "tea", null)).toMatchObject(refusal);
});

test("a code is looked up without a sign-in", async () => {
  const ticket = { type: "ticket", for: "invite", expires: 1 };
  const sent = answer({ frames: [ticket] });
  expect([await lookUpCode("T"), sent()]).toEqual([ticket, [[{ type: "ticket", ticket: "T" }]]]);
});

test("an account takes a guest's conversations", async () => {
  const sent = answer({ frames: [SESSION, { type: "ok" }] });
  expect(await takeConversations("own", "guest")).toEqual({ type: "ok" });
  expect(sent()).toEqual([
    [{ type: "user_join", token: "own", brief: true }, { type: "former_user", token: "guest" }, QUIT],
  ]);
});

test("the team's name stays if the node does not answer", async () => {
  answer({ frames: [{ type: "team", name: "Acme", rooms: [] }] });
  const client = new TestClient();
  await loadTeamName(client.run);
  await loadTeamName(client.run);
  expect(client.state.teamName).toBe("Acme");
});
