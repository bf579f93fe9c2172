import { expect, test } from "vitest";
import type { Overlay } from "../model/state";
import { jumpToMessage } from "../rooms/jump";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { wireMessage } from "../testFrames";
import { openThread } from "../threads/threads";
import { cycleTheme, keywordsProblem, toggleSidebar, toggleSound } from "./settings";
import {
  closeToast,
  onCopied,
  onPartLoadFailed,
  overlayBelow,
  requestCopy,
  setOverlay,
  setPanel,
  toggleDrawer,
} from "./ui";

test("drawers, panels and dialogs close what they would cover", () => {
  const { state, run } = TestClient.member([wireMessage(1)]);
  const steps: [() => unknown, string][] = [
    [() => run(setPanel, "pins"), "pins"],
    [() => run(toggleDrawer, "rooms"), "rooms pins"],
    [() => run(toggleDrawer, "rooms"), "pins"],
    [() => run(toggleDrawer, "people"), "people"],
    [() => run(setPanel, "none"), "people"],
    [() => run(setOverlay, { kind: "none" }), "people"],
    [() => run(setOverlay, { kind: "search" }), "search"],
    [() => run(toggleDrawer, "rooms"), "rooms search"],
    [() => run(setPanel, "saved"), "saved"],
    [() => run(setOverlay, { kind: "keys" }), "saved keys"],
    [() => run(setPanel, "mentions"), "mentions keys"],
    [() => run(openThread, "bob.1"), "mentions thread"],
    [() => run(setPanel, "saved"), "saved"],
    [() => run(toggleDrawer, "rooms"), "rooms saved"],
    [() => run(jumpToMessage, "ops", "bob.2"), "saved"],
    [() => run(onPartLoadFailed), ""],
    [() => run(setPanel, "pins"), "pins"],
    [() => run(openRoom, "ops"), "pins"],
    [() => run(openRoom, "lobby"), ""],
  ];
  for (const [act, open] of steps) {
    act();
    expect(
      [state.drawer, state.panelBelow, state.panel, state.overlay.kind]
        .filter((part) => part !== "none")
        .join(" "),
      `${act}`,
    ).toBe(open);
  }
  expect(state.thread).toBeNull();
});

test("a dialog returns to the one from which it was opened", () => {
  const overlays: Overlay[] = [{ kind: "name" }, { kind: "name", back: { kind: "account" } }];
  expect(overlays.map((overlay) => overlayBelow({ overlay }).kind)).toEqual(["none", "account"]);
});

test("the three newest toasts stay until they are closed or six seconds old", () => {
  const client = TestClient.member();
  for (const text of "abcdd") {
    client.run((context) => context.showToast(text));
    client.settle(1000);
  }
  expect(client.toasts()).toEqual(["b", "c", "d"]);
  client.run(closeToast, client.state.toasts[1]?.id ?? 0);
  client.settle(2000);
  expect(client.toasts()).toEqual(["d"]);
});

test("copying reports its result", () => {
  const client = new TestClient();
  expect(client.run(requestCopy, "text")).toEqual([{ type: "copy", text: "text" }]);
  for (const done of [true, false]) client.run(onCopied, done);
  expect(client.toasts()).toMatchInlineSnapshot(`
    [
      "Copied.",
      "The browser has blocked copying. Select the text and copy it yourself.",
    ]
  `);
});

test.each([
  [true, ["light", "dark", "system"]],
  [false, ["dark", "light", "system"]],
])("on a dark system: %s, the themes follow as %j", (isDark, themes) => {
  const { state, run } = new TestClient();
  expect(themes.map(() => (run(cycleTheme, isDark), state.theme))).toEqual(themes);
});

test("the sound and the folded sections are saved", () => {
  const { saved, run } = new TestClient();
  expect([run(toggleSound), run(toggleSound)]).toMatchObject([
    [{ value: "on" }, { type: "play_sound" }],
    [{ value: null }],
  ]);
  for (const key of ["rooms", "unread", "rooms"]) run(toggleSidebar, key);
  expect(saved["sidebar"]).toBe('["unread"]');
});

test("keywords have the node's limits", () => {
  expect(
    [Array(20).fill("x".repeat(64)), Array(21).fill("x"), ["x".repeat(65)], ["a\u202eb"]].map(
      keywordsProblem,
    ),
  ).toMatchInlineSnapshot(`
    [
      null,
      "You can have 20 keywords at most.",
      "A keyword has 64 characters at most.",
      "A keyword cannot have invisible characters.",
    ]
  `);
});
