import { createRoot } from "solid-js";
import { createStore, produce } from "solid-js/store";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { updateLists } from "../../machine/messages/liveLists";
import { initialState, newRoom } from "../../machine/model/state";
import { updateFrame, wireMessage } from "../../machine/testFrames";
import type { ServerFrame } from "../../protocol/frames";
import { createLiveList } from "./liveList";
import { RELOAD_WAIT_MS, UNJOINED_REFRESH_MS } from "./useListChanges";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Opens a list of two messages in `room`. The session has joined only the lobby, and the node knows of no change. */
function openList(room = "lobby") {
  const [state, setState] = createStore(initialState());
  setState("connection", "phase", "up");
  setState("rooms", [{ ...newRoom("lobby"), isSubscribed: true }]);
  const load = vi.fn(async () => ({
    messages: [2, 1].map((n) => wireMessage(n, { room })),
    next: undefined,
  }));
  const { list } = createRoot((dispose) => {
    onTestFinished(dispose);
    return createLiveList(state, { load, messagesOf: (message) => [message], membership: () => [] });
  });
  return {
    setState,
    receive: (...frames: ServerFrame[]) =>
      setState(produce((draft) => frames.forEach((frame) => updateLists(draft, frame)))),
    texts: () => list.messages.map(({ text }) => text),
    loadsWithin: async (ms: number) => {
      load.mockClear();
      await vi.advanceTimersByTimeAsync(ms + RELOAD_WAIT_MS);
      return load.mock.calls.length;
    },
  };
}

const EDIT = updateFrame(3, "bob.1", { text: "new" });
const DELETION = updateFrame(4, "bob.2", { deleted: true });

test.each<[string, ServerFrame[], string[]]>([
  ["an edit and a deletion", [EDIT, DELETION], ["new"]],
  ["expiry", [{ type: "expired", before: 1001 }], ["m2"]],
  ["lost access", [{ type: "expelled", room: "lobby" }], []],
])("a list shows %s at once, also in an answer that was on its way", async (_, frames, expected) => {
  const loaded = openList();
  await vi.advanceTimersByTimeAsync(0);
  const loading = openList();
  loading.receive(...frames);
  loaded.receive(...frames);
  expect(loaded.texts()).toEqual(expected);
  await vi.advanceTimersByTimeAsync(0);
  expect(loading.texts()).toEqual(expected);
});

test.each<[string, ServerFrame[], number]>([
  ["changes of its messages", [EDIT, DELETION], 1],
  ["a changed history", [{ type: "history_changed" }], 1],
  ["a gap", [{ type: "gap", room: "lobby", since: {} }], 1],
  ["an edit of another message", [updateFrame(3, "bob.9", { text: "new" })], 0],
  ["a reaction", [updateFrame(3, "bob.1", { reactions: {} })], 0],
])("a list asks the node only as needed after %s", async (_, frames, count) => {
  const { receive, loadsWithin } = openList();
  await loadsWithin(0);
  receive(...frames);
  expect(await loadsWithin(UNJOINED_REFRESH_MS)).toBe(count);
});

test("a list asks again after connecting", async () => {
  const { setState, loadsWithin } = openList();
  setState("sessionCount", 2);
  expect(await loadsWithin(0)).toBe(1);
});

test("a list with messages of a room that is not joined asks regularly, while the tab is visible", async () => {
  const { setState, loadsWithin } = openList("elsewhere");
  expect(await loadsWithin(2 * UNJOINED_REFRESH_MS)).toBe(2);
  setState("visible", false);
  expect(await loadsWithin(2 * UNJOINED_REFRESH_MS)).toBe(0);
  setState("visible", true);
  expect(await loadsWithin(0)).toBe(1);
});
