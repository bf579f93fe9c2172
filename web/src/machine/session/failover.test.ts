import { describe, expect, test } from "vitest";
import type { Fitness } from "../../protocol/fitness";
import { requestOlder } from "../messages/history";
import { UNREPLICATED_MAX } from "../messages/unreplicated";
import { TestClient } from "../testClient";
import { connectionState } from "./connection";
import { MY_UID, ORIGIN, sessionFrame, wireMessage, newMessageFrame, only, OWN } from "../testFrames";

const B = "https://b.example";

function clientAt(state: Fitness): TestClient {
  const client = TestClient.inLobby();
  client.receive({ type: "fitness", state });
  return client;
}

/** Lets time pass on a live connection, while bridge B has this fitness. Returns what the web app has done, by the second. */
function pass(client: TestClient, seconds: number, fitness: Fitness) {
  const done = { looks: [] as number[], moves: [] as number[] };
  for (let second = 0; second < seconds; second++, client.advance(1000)) {
    const { serial } = client.state.connection;
    client.receive({ type: "pong", time: 1 });
    for (let effect; (effect = client.effects.shift());) {
      if (effect.type === "open") done.moves.push(second);
      if (effect.type !== "look_for_bridge") continue;
      done.looks.push(second);
      client.dispatch({
        type: "look_ended",
        serial,
        found: effect.avoid.includes(B) ? null : { bridge: B, fitness },
      });
    }
  }
  return done;
}

describe("the search for a fitter bridge", () => {
  test.each<[Fitness, Fitness]>([
    ["minority", "fit"],
    ["isolated", "minority"],
    ["stalled", "isolated"],
    ["cannot_store", "stalled"],
    ["no_node", "cannot_store"],
  ])("a tab moves from %s to %s after two looks, and never the other way", (worse, better) => {
    expect(pass(clientAt(worse), 3, better)).toEqual({ looks: [0, 2], moves: [2] });
    expect(pass(clientAt(better), 60, worse).moves).toEqual([]);
  });

  test("a tab does not look while its bridge is fit, or has not said yet", () => {
    for (const client of [clientAt("fit"), TestClient.inLobby()])
      expect(pass(client, 60, "fit").looks).toEqual([]);
  });

  test("a tab stays if the other machine stalls a moment later, and looks less and less often", () => {
    const client = clientAt("stalled");
    pass(client, 1, "fit");
    client.receive({ type: "error", code: "unavailable", message: "no answer" });
    expect(pass(client, 90, "stalled")).toEqual({ looks: [1, 3, 7, 13, 21, 31, 43, 57, 72, 87], moves: [] });
    expect(connectionState(client.state.connection)).toBe("not_saving");
  });

  test("a tab stays if its server recovers during the second look", () => {
    const client = clientAt("stalled");
    pass(client, 2, "fit");
    client.receive({ type: "fitness", state: "fit" });
    expect(pass(client, 60, "fit")).toEqual({ looks: [0], moves: [] });
    expect(connectionState(client.state.connection)).toBe("online");
  });

  test("a move that did not help is repeated after one minute, and then after two", () => {
    const client = clientAt("isolated");
    pass(client, 3, "fit");
    for (const seconds of [55, 100]) {
      client.connect();
      client.receive({ type: "fitness", state: "isolated" });
      expect(pass(client, seconds, "fit").moves).toEqual([]);
      expect(pass(client, seconds / 2.5, "fit").moves).toHaveLength(1);
    }
  });

  test("a tab leaves a bridge that reports itself as fit, but does not answer the sign-in", () => {
    const client = clientAt("fit");
    client.loseConnection();
    client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
    client.receive({ type: "fitness", state: "fit" });
    expect(pass(client, 6, "fit").moves).toEqual([5]);
  });

  test("a tab waits for its sign-in while all machines are stalled", () => {
    const client = clientAt("fit");
    client.loseConnection();
    client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
    client.receive({ type: "fitness", state: "stalled" });
    expect(pass(client, 20, "stalled").moves).toEqual([]);
  });
});

describe("messages that only one server has", () => {
  const marks = (client: TestClient) => client.state.lists.unreplicated;

  /** Acknowledges the messages that the web app has sent, and returns their texts. */
  function acknowledge(client: TestClient, copies: number): string[] {
    const sends = client.takeSent().filter((frame) => frame.type === "send");
    for (const { re = 0, nonce = "" } of sends)
      client.receive({
        type: "sent",
        re,
        nonce,
        room: "lobby",
        id: nonce,
        ts: 1,
        origin: ORIGIN,
        seq: 1,
        copies,
      });
    return sends.map(({ text }) => text);
  }

  function write(client: TestClient, word: string, copies: number): void {
    client.submitText(word, word);
    acknowledge(client, copies);
  }

  function resentAtFitNode(client: TestClient): string[] {
    client.receive({ type: "fitness", state: "fit" });
    client.receive({ ...sessionFrame(undefined), node: "n2" });
    return [1, 2, 3, 4].flatMap(() => (client.advance(500), acknowledge(client, 2)));
  }

  test("they are marked, also those from just before the server knew, and are sent again at a fit server", () => {
    const client = clientAt("fit");
    write(client, "old", 1);
    pass(client, 31, "fit");
    write(client, "safe", 2);
    write(client, "early", 1);
    expect(marks(client)).toEqual([]);
    client.receive({ type: "fitness", state: "minority" });
    write(client, "late", 2);
    expect([connectionState(client.state.connection), marks(client)]).toEqual(["cut_off", ["early", "late"]]);
    expect(resentAtFitNode(client)).toEqual(["early", "late"]);
    expect([marks(client), client.texts().length]).toEqual([[], 4]);
  });

  test("they are sent again if the bridge changes nodes without a warning", () => {
    const client = clientAt("fit");
    write(client, "alone", 1);
    expect(resentAtFitNode(client)).toEqual(["alone"]);
  });

  test("after a reload, those that the web app shows are sent again", () => {
    const client = TestClient.inLobby([wireMessage(1, { uid: MY_UID })]);
    client.state.lists.unreplicated = [`${MY_UID}.1`, "not loaded"];
    expect([resentAtFitNode(client), marks(client)]).toEqual([["m1"], []]);
  });

  test("a deleted or replaced text is not sent again", () => {
    const client = clientAt("isolated");
    for (const word of ["secret", "tpyo"]) write(client, word, 1);
    const update = {
      type: "message_update",
      room: "lobby",
      origin: ORIGIN,
      seq: 3,
      ts: 3,
      uid: MY_UID,
    } as const;
    client.receive({ ...update, id: "secret", deleted: true });
    client.receive({ ...update, id: "tpyo", text: "typo", edited: 3 });
    expect(resentAtFitNode(client)).toEqual(["typo"]);
  });

  test("the web app keeps only the newest", () => {
    const client = clientAt("isolated");
    for (let n = 0; n <= UNREPLICATED_MAX; n++) write(client, `m${n}`, 1);
    expect([marks(client)[0], client.state.unreplicated.length]).toEqual(["m1", UNREPLICATED_MAX]);
  });
});

describe("a slow connection", () => {
  function receiveParts(client: TestClient, seconds: number): void {
    for (let second = 0; second < seconds; second++) {
      client.advance(1000);
      client.dispatch({ type: "connection_progress", serial: client.state.connection.serial });
    }
  }

  test("an answer may take a minute while its parts arrive, and the requests behind it wait", () => {
    const client = TestClient.inLobby([wireMessage(2)], { more: true });
    client.run(requestOlder, client.lobby);
    client.submitText("hello", "n1");
    const re = client.takeSent().find(({ type }) => type === "history")?.re ?? 0;
    receiveParts(client, 60);
    client.receive({ type: "history", re, room: "lobby", messages: [wireMessage(1)], more: false });
    expect(client.texts()).toEqual(["m1", "m2", "hello"]);
    expect(client.takeSent().filter(({ type }) => type === "send")).toEqual([]);
  });

  test("six seconds of silence in the middle of an answer end the connection", () => {
    const client = TestClient.inLobby();
    receiveParts(client, 10);
    client.advance(6000);
    expect(client.state.connection.phase).toBe("waiting");
  });
});

test.each([
  ["rate_limited", 4],
  ["forbidden", 1],
] as const)(
  "a marked message that gets %s is sent %i times in two seconds, and keeps its mark until it arrives",
  (code, count) => {
    const client = clientAt("isolated");
    client.submitText("hi", "1");
    client.answer();
    client.node.refuse("send", code);
    expect(only("send", client.settle())).toEqual([]);
    client.receive({ type: "fitness", state: "fit" });
    expect([only("send", client.settle()).length, client.state.lists.unreplicated.length]).toEqual([
      count,
      1,
    ]);
    client.receive(newMessageFrame(1, OWN));
    expect(client.state.lists.unreplicated).toEqual([]);
  },
);

test("a move that has helped does not count against the bridge", () => {
  const client = clientAt("isolated");
  pass(client, 3, "fit");
  client.connect();
  for (const state of ["fit", "isolated"] as const) client.receive({ type: "fitness", state });
  expect(pass(client, 3, "fit").moves).toEqual([2]);
});
