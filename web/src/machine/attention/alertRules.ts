/** Tells which messages alert the user, and when. The terminal client has the same rules: `tests/cases/alerts.json`. */
import type { NotifyLevel } from "../../protocol/generated";
import { isWithinHours } from "../../text/quietHours";
import type { AlertSettings } from "../model/alertState";
import { findRoom, isConversation, isDirect, type State } from "../model/state";

export function defaultLevel(isConversation: boolean): NotifyLevel {
  return isConversation ? "all" : "mentions";
}

export function alertsAt(level: NotifyLevel, isMention: boolean): boolean {
  return level === "all" || (level === "mentions" && isMention);
}

export function levelOf(state: State, name: string): NotifyLevel {
  const room = findRoom(state, name);
  const chosen = chosenLevel(state.alerts.local, name) ?? chosenLevel(state.alerts.stored, name);
  return chosen ?? defaultLevel(room ? isConversation(room) : isDirect(name));
}

export function chosenLevel({ levels = {} }: AlertSettings, room: string): NotifyLevel | undefined {
  // Reads the entry first, so that a view learns when one is added. A room may be called `constructor`.
  const level = levels[room];
  return typeof level === "string" ? level : undefined;
}

/** Returns the end of "do not disturb" in microseconds, which may have passed; 0 if there is none. */
export function pausedUntil({ alerts }: State): number {
  return alerts.local.pausedUntil ?? alerts.stored.pausedUntil ?? 0;
}

export function quietHours({ alerts }: State): AlertSettings["quiet"] {
  const quiet = alerts.local.quiet ?? alerts.stored.quiet;
  return quiet?.hours ? quiet : undefined;
}

/** The id of a message about a new alarm begins with this. */
const ALARM_ID_PREFIX = "alarms.alarm-";

export function silences(state: State, message: { id: string; ts: number }): boolean {
  const passes = state.attention.alarmsWhenQuiet && message.id.startsWith(ALARM_ID_PREFIX);
  return !passes && isSilenced(state, message.ts);
}

/** Returns whether "do not disturb" or the quiet hours cover the time `ts`, in microseconds. */
export function isSilenced(state: State, ts: number): boolean {
  const quiet = quietHours(state);
  return (
    ts < pausedUntil(state) || (quiet !== undefined && isWithinHours(quiet.hours, quiet.zone, ts / 1000))
  );
}
