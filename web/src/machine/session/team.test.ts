import { expect, test } from "vitest";
import type { Frame } from "../../protocol/frames";
import { setOverlay } from "../panels/ui";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { continueWithSession } from "./codeSession";
import { signOut } from "./session";
import { saveFullName, showFirstRoom } from "./team";
import { sessionFrame } from "../testFrames";

const ACME: Frame<"team"> = { type: "team", name: "Acme", rooms: ["general", "ops"] };

const lastRequest = (client: TestClient) => client.takeSent().at(-1)?.re ?? 0;

test("each session asks for the team, and the browser keeps its name for the next visit", () => {
  const client = new TestClient();
  client.start({ name: "mia", token: "token", teamName: "Former" });
  expect(client.state.teamName).toBe("Former");
  const { re = 0 } = client.connect("team").find(({ type }) => type === "team") ?? {};
  expect(re).not.toBe(0);
  expect(client.receive({ ...ACME, re })).toContainEqual({ type: "save_value", key: "team", value: "Acme" });
  expect(client.receive({ type: "team", rooms: [] })).toContainEqual({
    type: "save_value",
    key: "team",
    value: null,
  });
});

test("the welcome opens once, and not over another dialog", () => {
  const client = TestClient.inLobby();
  client.receive({ ...ACME, welcome: true });
  expect(client.state.overlay.kind).toBe("team");
  client.run(setOverlay, { kind: "none" });
  client.receive({ ...ACME, welcome: true });
  expect(client.state.overlay.kind).toBe("none");

  const busy = TestClient.inLobby();
  busy.run(setOverlay, { kind: "password" });
  busy.receive({ ...ACME, welcome: true });
  expect(busy.state.overlay.kind).toBe("password");
});

test("signing out keeps only the team's name", () => {
  const client = TestClient.inLobby();
  client.receive({ ...ACME, exposed: true });
  client.run(signOut);
  expect([client.state.teamName, client.state.team]).toEqual(["Acme", { rooms: [] }]);
});

test("an invited person joins the lobby and the team's rooms, and sees the first of those", () => {
  const client = new TestClient();
  client.start();
  continueWithSession(client, { ...(sessionFrame(1) as Frame<"session">), rooms: ["ops", "general"] });
  const joins = client.connect().flatMap((frame) => (frame.type === "join" ? frame.room : []));
  expect(joins).toEqual(["ops", "lobby", "general"]);
  expect(client.state.current).toBe("ops");
});

test("a new member sees the first room, unless they have gone elsewhere meanwhile", () => {
  const client = TestClient.inLobby();
  client.run(showFirstRoom);
  client.receive({ ...ACME, re: lastRequest(client) });
  expect(client.state.current).toBe("general");

  client.run(showFirstRoom);
  const re = lastRequest(client);
  client.run(openRoom, "dev");
  client.receive({ ...ACME, re });
  expect(client.state.current).toBe("dev");
});

test("a full name that the node refuses is not lost in silence", () => {
  const client = TestClient.inLobby();
  client.run(saveFullName, "Noor Haddad");
  client.receive({ type: "error", re: lastRequest(client), code: "unavailable", message: "no node" });
  expect(client.state.toasts[0]?.text).toMatch(/full name is not saved/);
});
