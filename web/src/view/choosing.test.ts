/** Runs the cases that the terminal client runs too. */
import { createRoot, createSignal } from "solid-js";
import { afterEach, expect, test, vi } from "vitest";
import cases from "../../../tests/cases/choosing.json";
import { Roster } from "../machine/model/roster";
import { findOrAddRoom, initialState, placeName, type State } from "../machine/model/state";
import { bestMatches } from "../text/fuzzy";
import { createPressGuard, SETTLE_MS } from "./parts/presses";
import { findPlaces, findSwitcherItems } from "./search/switcherItems";

afterEach(() => vi.useRealTimers());

function stateWith(places: string[], unread: string[], people: string[]): State {
  const state = initialState();
  state.me = { name: "mia", uid: "mia" };
  state.current = "lobby";
  findOrAddRoom(state, "lobby").users = Roster.of(people.map((name) => ({ name, uid: name })));
  for (const place of places) {
    const isGroup = place.includes(",");
    const room = findOrAddRoom(state, isGroup ? "&group" : place.replace("#", ""));
    if (isGroup) room.people = place.split(", ").map((name) => ({ name, uid: name }));
    room.unread = unread.includes(place) ? 1 : 0;
  }
  return state;
}

test.each(cases.names)("$typed among $places takes $takes", ({ typed, places, unread, people, takes }) => {
  const state = stateWith(places, unread ?? [], people ?? []);
  for (const find of [findSwitcherItems, findPlaces]) {
    const found = find(state, typed).map(({ room }) => placeName(state, room));
    expect(found[0]).toBe(takes);
  }
});

test("every picker puts the exact spelling before one with other accents", () => {
  expect(bestMatches("rené", ["renée", "rene", "René"], String)).toEqual(["René", "rene", "renée"]);
});

test("controls settle as long as those of the terminal client", () =>
  expect(SETTLE_MS).toBe(cases.settle_ms));

interface Step {
  at: number;
  arrives?: string;
  taken?: string;
}

test.each(cases.presses)("presses %#: $waiting", ({ waiting: pages, steps, acknowledged }) => {
  vi.useFakeTimers({ now: 0 });
  const waiting = [...pages] as string[];
  const [shown, setShown] = createSignal(waiting[0]);
  const isSettling = createRoot(() => createPressGuard(shown));
  const pressed: string[] = [];
  for (const { at, arrives, taken } of steps as Step[]) {
    vi.advanceTimersByTime(at - Date.now());
    if (arrives) waiting.push(arrives);
    else if (taken) waiting.splice(waiting.indexOf(taken), 1);
    else if (!isSettling()) pressed.push(...waiting.splice(0, 1));
    setShown(waiting[0]);
  }
  expect(pressed).toEqual(acknowledged);
});
