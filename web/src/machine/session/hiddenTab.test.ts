import { describe, expect, test } from "vitest";
import { TestClient } from "../testClient";
import { only, ORIGIN, PHONE, MY_UID } from "../testFrames";
import { AWAY_AFTER_MS, DISCONNECT_AFTER_MS, USED_ELSEWHERE_MS } from "./hiddenTab";
import { setTopic } from "../rooms/topic";

function started({ isPhone = false, hasTarget = true } = {}) {
  const client = new TestClient();
  client.startAsMember({ rooms: ["lobby"], current: "lobby" });
  const { state } = client;
  const me = { name: "mia", uid: state.me?.uid ?? "" };
  state.isPhone = isPhone;

  if (hasTarget) state.alerts.targets = [{ id: "t" } as (typeof state.alerts.targets)[number]];
  const tellAway = (on: boolean) =>
    client.receive({ type: "away", room: "lobby", user: me.name, uid: me.uid, on });

  /** Lets time pass, and returns the away states that the web app has asked for. */
  const wait = (ms: number) => only("away", client.settle(ms)).map(({ on }) => on);
  const show = (on: boolean) => client.dispatch({ type: "visible", on });
  return { client, state, me, tellAway, wait, show };
}

describe("a hidden tab on a computer", () => {
  test("is away until it is shown, but not during a short look at another tab", () => {
    const { wait, show } = started();
    show(false);
    expect(wait(AWAY_AFTER_MS - 1000)).toEqual([]);
    show(true);
    show(false);
    expect(wait(AWAY_AFTER_MS - 1000)).toEqual([]);
    expect(wait(60_000)).toEqual([true]);
    show(true);
    expect(wait(60_000)).toEqual([false]);
  });

  test("says nothing if the user has no target", () => {
    const { wait, show } = started({ hasTarget: false });
    show(false);
    expect(wait(60_000)).toEqual([]);
  });

  test("leaves a chosen away state alone, also if a large room tells of it", () => {
    const { client, me, wait, show } = started();
    client.receive({ type: "user_list_update", room: "lobby", total: 500, joined: [{ ...me, away: true }] });
    show(false);
    expect(wait(60_000)).toEqual([]);
    show(true);
    expect(wait(60_000)).toEqual([]);
  });

  test("does not end a state that the user has ended and then chosen", () => {
    const { tellAway, wait, show } = started();
    show(false);
    expect(wait(60_000)).toEqual([true]);
    tellAway(false);
    expect(wait(60_000)).toEqual([]);
    tellAway(true);
    show(true);
    expect(wait(60_000)).toEqual([]);
  });

  test("is not away while the user reads in another client, or uses another tab", () => {
    const { client, wait, show } = started();
    show(false);
    expect(wait(60_000)).toEqual([true]);
    client.receive({ type: "read", room: "lobby", since: { [ORIGIN]: 99 } });
    expect(wait(USED_ELSEWHERE_MS - 1000)).toEqual([false]);
    expect(wait(1000)).toEqual([true]);
    client.dispatch({ type: "tab_changed", change: { kind: "active_tab", tab: "other" } });
    expect(wait(60_000)).toEqual([false]);
  });
});

describe("a hidden tab on a phone", () => {
  test("has no connection until it is shown, and never sets the away state", () => {
    const { state, wait, show } = started({ isPhone: true });
    show(false);
    wait(DISCONNECT_AFTER_MS - 1000);
    expect(state.connection.phase).toBe("up");
    expect(wait(600_000)).toEqual([]);
    expect(state.connection.phase).toBe("waiting");
    expect(show(true)).toContainEqual(expect.objectContaining({ type: "open" }));
  });

  test("keeps its connection if it shows notifications without Web Push", () => {
    const { state, wait, show } = started({ isPhone: true });
    state.notify = "on";
    show(false);
    wait(60_000);
    expect(state.connection.phase).toBe("up");
  });
});

test("a hidden phone connects again for a message, and quits when that is stored", () => {
  const { client, wait, show } = started({ isPhone: true });
  show(false);
  wait(2000);
  client.submitText("hi", "n1");
  expect(client.state.connection.phase).toBe("opening");
  client.node.notify.targets = [PHONE];
  expect([client.connect().at(-1), client.outbox()]).toEqual([{ type: "quit" }, []]);
});

test("the end of the away state is sent again if its connection is lost", () => {
  const { client, wait, show } = started();
  show(false);
  wait(10_000);
  show(true);
  client.loseConnection();
  expect(only("away", client.connect())).toMatchObject([{ on: false }]);
});

test("a hidden phone with Web Push waits for its answers before it disconnects", () => {
  const { client, state, show } = started({ isPhone: true });
  state.notify = "on";
  state.alerts.push = { uid: MY_UID, id: "t" };
  show(false);
  client.run(setTopic, "tea");
  client.advance(2000);
  expect(state.connection.phase).toBe("up");
  client.answer();
  expect(state.connection.phase).toBe("waiting");
});
