/** Tests of the commands that manage people and the chat, and of how commands name a person. */
import { describe, expect, test } from "vitest";
import { COMMANDS } from "../../protocol/generatedCommands";
import type { PersonInfo, Rank } from "../../protocol/generated";
import { TestClient } from "../testClient";
import { wireMessage } from "../testFrames";

const PEOPLE: PersonInfo[] = [
  { name: "bob", uid: "oldbob", seen: 1 },
  { name: "bob", uid: "newbob", rank: "member", seen: 2 },
  { name: "ada", uid: "ada", rank: "administrator", seen: 2 },
  { name: "otto", uid: "otto", rank: "owner", seen: 2 },
  { name: "gus", uid: "removedgus", removed: true, seen: 1 },
  { name: "gus", uid: "gus", seen: 2 },
];

function withRank(rank: Rank, client = TestClient.inLobby()): TestClient {
  client.receive({ type: "rank", rank });
  return client;
}

/** Submits a command, and answers its request for the list of people. */
function submitAndList(client: TestClient, line: string): void {
  client.submitText(line, "n1");
  const requests = client.takeSent();
  expect(requests).toMatchObject([{ type: "people" }]);
  client.receive({ type: "people", re: requests[0]?.re ?? 0, people: PEOPLE });
}

describe.each(["/rename @Bob robert free", "/silence bob 60", "/silence bob 0"])(
  "%s names by uid",
  (line) => {
    const authors = [wireMessage(1, { uid: "newbob" }), wireMessage(2, { uid: "oldbob" })];

    test.each([
      ["the person in the room", authors, [{ name: "bob", uid: "newbob" }], "=newbob"],
      ["the last author with the name", authors, [], "=oldbob"],
      ["the person whom the server has seen last", [], [], "=newbob"],
    ])("%s", (_, messages, users, user) => {
      const client = withRank("administrator", TestClient.inLobby(messages, { users }));
      submitAndList(client, line);
      expect(client.state.overlay).toMatchObject({ change: { user } });
    });
  },
);

test.each([
  ["/ban bob spam, again", { action: "ban", user: "=newbob", reason: "spam, again" }],
  ["/unban gus", { action: "unban", user: "=removedgus" }],
  ["/reset @Bob", { action: "reset_password", user: "=newbob" }],
  ["/rank bob administrator", { action: "set_role", user: "=newbob", role: "administrator" }],
  ["/erase ada", { action: "erase", user: "=ada" }],
])("%s opens the dialog for that person, and changes nothing yet", (line, change) => {
  const client = withRank("owner");
  submitAndList(client, line);
  expect(client.state.overlay).toMatchObject({ kind: "change", change });
  expect(client.takeSent()).toEqual([]);
});

test("/ban means the person whom the web app shows, even if another one has taken the name", () => {
  const client = withRank("owner", TestClient.inLobby([wireMessage(1, { uid: "oldbob" })]));
  submitAndList(client, "/ban bob");
  expect(client.state.overlay).toMatchObject({ change: { user: "=oldbob" } });
});

test.each([
  ["/people guest", { kind: "admin", list: "people", filter: "guest" }],
  ["/admin webhooks", { kind: "admin", list: "apps" }],
  ["/audit", { list: "audit_log" }],
  ["/health", { list: "status" }],
  ["/access", { list: "settings" }],
  ["/access closed gus", { change: { action: "make_invite_only", keep: ["gus"] } }],
  ["/app cron ops &leads --read", { change: { name: "cron", rooms: ["ops", "&leads"], kind: "bot" } }],
  ["/app cron off", { change: { action: "revoke_app", name: "cron" } }],
  [
    "/external cleo ops remove qa until 30 days",
    { change: { add: ["ops"], remove: ["qa"], until: "30 days" } },
  ],
])("%s opens its dialog", (line, dialog) => {
  const client = withRank("owner");
  client.state.isMember = true;
  client.submitText(line, "n1");
  expect(client.state.overlay).toMatchObject(dialog);
});

test.each<[string, Rank]>([
  ["/people", "member"],
  ["/audit", "member"],
  ["/health", "member"],
  ["/ban bob", "member"],
  ["/unban bob", "member"],
  ["/reset bob", "member"],
  ["/admin", "member"],
])("%s is in /help, and tells the rank %s who may use it", (line, rank) => {
  const client = withRank(rank);
  client.submitText(line, "n1");
  expect(client.lobby.note).toEqual({ tone: "warn", text: expect.stringMatching(/^Only /) });
  expect([client.state.overlay.kind, client.takeSent()]).toEqual(["none", []]);
  expect(COMMANDS.map(({ names }) => `/${names[0]}`)).toContain(line.split(" ")[0]);
});
