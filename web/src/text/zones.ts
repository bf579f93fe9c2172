/** Names time zones as the node does (`src/protocol/texts/zones.rs`): `Europe/Berlin`, or an offset such as `+05:30`. */
import type { ClientZone } from "../protocol/generated";

/** Returns the name of this device's time zone, or its present offset if the browser knows no name. */
export function localZone(): string {
  const name = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (name && name !== "Etc/Unknown") return name;
  const minutes = -new Date().getTimezoneOffset();
  const clock = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return (minutes < 0 ? "-" : "+") + clock;
}

/** Returns the zone in which the node reads and writes times for this device. */
export function clientZone(): ClientZone {
  return { name: localZone(), offset: -60 * new Date().getTimezoneOffset() };
}

/** Returns the minutes east of UTC of a zone such as `+05:30` or `GMT+05:30`, and null for a zone with a name. */
export function offsetMinutes(zone: string): number | null {
  const [, sign, hours, minutes] = /^(?:GMT)?([+-])(\d\d):(\d\d)$/.exec(zone) ?? [];
  return sign ? (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) : null;
}
