/**
 * The preferences that follow the user to all devices. The browser keeps a copy of the muted and the favourite rooms,
 * with the changes that no node has stored, so both also work without a connection.
 */
import type { Frame } from "../../protocol/frames";
import { ALL_ROOMS, recount } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { saveList } from "./mentions";

type RoomList = "muted" | "favourites";

const RETRY_MS = 2000;

/** Adds a room to the muted or the favourite ones, or takes it out. Returns whether it is among them now. */
export function toggleInList(context: UpdateContext, list: RoomList, room: string): boolean {
  const { lists } = context.state;
  const on = !lists[list].includes(room);
  const change = `${list} ${on ? "on" : "off"} ${room}`;
  const others = lists.changes.filter((one) => !one.startsWith(list) || one.split(" ")[2] !== room);
  saveList(context, "changes", [...others, change]);
  saveList(context, list, withChanges(list, lists[list], [change]));
  return on;
}

function withChanges(list: RoomList, rooms: string[], changes: string[]): string[] {
  const changed = new Set(rooms);
  for (const [name, on, room = ""] of changes.map((change) => change.split(" ")))
    if (name === list) changed[on === "on" ? "add" : "delete"](room);
  return [...changed];
}

export function requestPreferences(context: UpdateContext): void {
  context.state.attention.changeDueAt = null;
  context.ask({ type: "preferences" }, (_answer, { state }) => {
    state.attention.changeDueAt = 0;
  });
}

export function onPreferences(context: UpdateContext, frame: Frame<"preferences">): void {
  const { state } = context;
  const { lists, attention } = state;
  const uid = state.me?.uid ?? "";
  // Earlier versions kept the muted rooms only in the browser. Each browser adds its own once.
  if (!lists.moved.includes(uid)) {
    const moving = lists.muted
      .filter((room) => !frame.muted.includes(room))
      .map((room) => `muted on ${room}`);
    saveList(context, "changes", [...new Set([...moving, ...lists.changes])]);
    saveList(context, "moved", [uid]);
  }
  for (const list of ["muted", "favourites"] as const)
    saveList(context, list, withChanges(list, frame[list], lists.changes));
  // The answer at the start of a session changes nothing that the node has counted.
  if (frame.re === undefined && attention.bareNames !== frame.bare_names) recount(state, ALL_ROOMS);
  attention.hasPreferences = true;
  attention.bareNames = frame.bare_names;
  attention.urgentWhenQuiet = frame.urgent_when_quiet;
  attention.alarmsWhenQuiet = frame.alarms_when_quiet === true;
}

/** Sends the oldest change that no node has stored. */
export function sendDueChange(context: UpdateContext): void {
  const { attention, lists, connection } = context.state;
  const [change] = lists.changes;
  if (change === undefined || connection.phase !== "up" || context.now < (attention.changeDueAt ?? Infinity))
    return;
  const [list, on, room = ""] = change.split(" ");
  attention.changeDueAt = null;
  context.ask(
    { type: "preferences", room, [list === "muted" ? "muted" : "favourite"]: on === "on" },
    (answer, context) => {
      const { attention, lists } = context.state;
      const code = answer?.type === "error" ? answer.code : "";
      const mayPass = answer === null || ["rate_limited", "unavailable", "internal"].includes(code);
      attention.changeDueAt = mayPass ? context.now + RETRY_MS : 0;
      if (!mayPass)
        saveList(
          context,
          "changes",
          lists.changes.filter((other) => other !== change),
        );
      if (answer?.type === "error" && !mayPass && code !== "no_such_room")
        context.showToast(answer.message, "warn");
    },
  );
}
