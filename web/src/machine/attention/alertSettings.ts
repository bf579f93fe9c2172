/** Keeps the levels of rooms, "do not disturb" and the quiet hours as the node has them, and saves them in the browser. */
import type { ClientFrame, Frame } from "../../protocol/frames";
import { localZone } from "../../text/zones";
import type { AlertSettings, Alerts } from "../model/alertState";
import { nodeTime } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { chosenLevel } from "./alertRules";
import { nodeKeepsSettings } from "./notifySettings";

const MINUTE_US = 60_000_000;

/** The settings that the browser saves, so that they hold before the node has answered. */
export type SavedAlerts = Pick<Alerts, "stored" | "local"> & { uid: string };

export function restoreAlertSettings({ state }: UpdateContext, saved: SavedAlerts | null): void {
  const isOwn = saved !== null && saved.uid === state.me?.uid;
  state.alerts.stored = isOwn ? saved.stored : {};
  state.alerts.local = isOwn ? saved.local : {};
}

export function onAlertSettings(context: UpdateContext, frame: Frame<"notify">): void {
  const { alerts } = context.state;
  const before = { ...alerts.stored };
  alerts.targets = frame.targets;
  alerts.kinds = frame.kinds;
  alerts.stored = {
    levels: frame.levels,
    ...(frame.paused_until === undefined ? {} : { pausedUntil: frame.paused_until }),
    ...(frame.quiet === undefined ? {} : { quiet: { hours: frame.quiet, zone: frame.zone ?? "UTC" } }),
  };
  // This comes first, so that the zone of waiting quiet hours replaces it.
  if (frame.zone === undefined) storeOwnZone(context);
  storeLocalChanges(context, before);
  saveAlertSettings(context);
}

/** Gives an account without a time zone that of this device, because the node writes the times of its notices in it. */
function storeOwnZone(context: UpdateContext): void {
  const { state } = context;
  if (!nodeKeepsSettings(state) || state.alerts.zoneSentIn === state.sessionCount) return;
  state.alerts.zoneSentIn = state.sessionCount;
  context.ask({ type: "notify", zone: localZone() }, () => {});
}

/** Changes settings on this device only. */
export function changeLocally(context: UpdateContext, change: AlertSettings): void {
  const { alerts } = context.state;
  alerts.local = { ...alerts.local, ...change, levels: { ...alerts.local.levels, ...change.levels } };
  saveAlertSettings(context);
}

/** Sends each local change to the node, unless another device has changed that setting since the node sent `before`. */
function storeLocalChanges(context: UpdateContext, before: AlertSettings): void {
  const { state } = context;
  const { stored } = state.alerts;
  const { levels = {}, pausedUntil, quiet } = state.alerts.local;
  const keepsQuiet = nodeKeepsSettings(state);
  state.alerts.local = quiet && !keepsQuiet ? { quiet } : {};
  const store = (frame: ClientFrame, change: AlertSettings) =>
    context.ask(frame, (answer, context) => {
      const mayPass = answer?.type === "error" && ["rate_limited", "unavailable"].includes(answer.code);
      if (answer === null || mayPass) changeLocally(context, change);
    });
  for (const [room, level] of Object.entries(levels))
    if (chosenLevel(before, room) === chosenLevel(stored, room))
      store({ type: "notify", room, level }, { levels: { [room]: level } });
  if (pausedUntil !== undefined && (stored.pausedUntil ?? before.pausedUntil) === before.pausedUntil) {
    const pause = Math.max(0, Math.ceil((pausedUntil - nodeTime(state)) / MINUTE_US));
    if (pause > 0 || stored.pausedUntil !== undefined) store({ type: "notify", pause }, { pausedUntil });
  }
  if (quiet && keepsQuiet && before.quiet?.hours === stored.quiet?.hours)
    store({ type: "notify", quiet: quiet.hours, zone: quiet.zone }, { quiet });
}

function saveAlertSettings(context: UpdateContext): void {
  const { me, alerts } = context.state;
  if (!me) return;
  const saved: SavedAlerts = { uid: me.uid, stored: alerts.stored, local: alerts.local };
  context.addEffect({ type: "save_value", key: "alerts", value: JSON.stringify(saved) });
}
