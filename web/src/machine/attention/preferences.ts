/**
 * The preferences that follow the user to all devices. The browser keeps a copy of the muted and the favourite rooms,
 * with the changes that no node has stored, so both also work without a connection.
 */
import type { Frame } from "../../protocol/frames";
import { ALL_ROOMS, recount } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { changeList, changesOf, withChanges } from "./listChanges";
import { saveList } from "./mentions";
import { notifyRequest } from "./notifySettings";

type RoomList = "muted" | "favourites";

const RETRY_MS = 2000;

/** Adds a room to the muted or the favourite ones, or takes it out. Returns whether it is among them now. */
export function toggleInList(context: UpdateContext, list: RoomList, room: string): boolean {
  const { lists } = context.state;
  const on = !lists[list].includes(room);
  changeList(context, list, on ? [...lists[list], room] : lists[list].filter((other) => other !== room));
  return on;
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
    saveList(context, list, withChanges(state, list, frame[list]));
  // The answer at the start of a session changes nothing that the node has counted.
  if (frame.re === undefined && attention.bareNames !== frame.bare_names) recount(state, ALL_ROOMS);
  attention.hasPreferences = true;
  attention.bareNames = frame.bare_names;
  attention.urgentWhenQuiet = frame.urgent_when_quiet;
  attention.alarmsWhenQuiet = frame.alarms_when_quiet === true;
}

/** Sends the oldest change that no node has stored. */
export function sendDueChange(context: UpdateContext): void {
  const { state } = context;
  const { attention, lists, connection } = state;
  const [change] = lists.changes;
  if (change === undefined || connection.phase !== "up" || context.now < (attention.changeDueAt ?? Infinity))
    return;
  const [list = "", on, room = ""] = change.split(" ");
  // The node takes keywords and ignored people only as whole lists, so the web app needs the node's lists first.
  const isWhole = list === "keywords" || list === "ignored";
  if (isWhole && attention.notifySettingsIn !== state.sessionCount) return;
  const sent = isWhole ? changesOf(state, list) : [change];
  attention.changeDueAt = null;
  context.ask(
    isWhole
      ? notifyRequest(state, list)
      : { type: "preferences", room, [list === "muted" ? "muted" : "favourite"]: on === "on" },
    (answer, context) => {
      const { attention, lists } = context.state;
      const code = answer?.type === "error" ? answer.code : "";
      const mayPass = answer === null || ["rate_limited", "unavailable", "internal"].includes(code);
      attention.changeDueAt = mayPass ? context.now + RETRY_MS : 0;
      if (mayPass) return;
      saveList(
        context,
        "changes",
        lists.changes.filter((other) => !sent.includes(other)),
      );
      if (answer?.type === "error" && code !== "no_such_room")
        context.showToast(`${isWhole ? "Saved only on this device. " : ""}${answer.message}`, "warn");
    },
  );
}
