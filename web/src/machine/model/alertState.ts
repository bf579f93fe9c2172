/** The state of the user's notifications: the settings, and the addresses to which nodes send them. */
import type { Frame, Vector } from "../../protocol/frames";
import type { NotifyLevel, TargetText } from "../../protocol/generated";

/**
 * Whether the web app shows desktop notifications. `unavailable`: the browser does not support notifications, or
 * forbids them because the web app comes from a remote host over plain http. `blocked`: the user has denied permission.
 */
export type NotifySetting = "unavailable" | "off" | "on" | "blocked";

export interface AlertSettings {
  /** By room. A room without an entry has its default. */
  levels?: Record<string, NotifyLevel>;
  /** The end of "do not disturb", in microseconds by the node's clock. */
  pausedUntil?: number;
  /** The quiet hours, such as `22:00-07:00`, and the name of their time zone. Empty hours mean none. */
  quiet?: { hours: string; zone: string };
}

/** This browser's subscription to Web Push. The browser saves it, but not `problem`. */
export interface Push {
  /** The user who has asked for it. */
  uid: string;
  /** The id of its target, and its address; absent while there is no subscription. */
  id?: string;
  endpoint?: string;
  /** The texts that the user lets this browser get. The choice outlives the target. */
  text?: TargetText;
  problem?: string;
}

export interface Alerts {
  /** The settings as a node has last sent them. */
  stored: AlertSettings;
  /** Changes that no node has stored, because the request has failed or the user is a guest. They override `stored`. */
  local: AlertSettings;
  /** The targets to which nodes send, and the kinds that this node offers. */
  targets: Frame<"notify">["targets"];
  kinds: Frame<"notify">["kinds"];
  push?: Push | undefined;
  /** The `sessionCount` at which the web app has sent its time zone. A node may refuse a zone that it does not know. */
  zoneSentIn?: number;
  /** Whether a mention or a direct message has arrived since the web app was loaded. */
  wasNotified?: boolean;
  /** When this tab was hidden, and when the user last showed up in another client, in milliseconds. */
  hiddenAt?: number | undefined;
  usedElsewhereAt?: number;
  /** Whether this tab has set the user's away state. `shown`: the node has told of it since. */
  ownAway?: "sent" | "shown" | undefined;
  /** The alerts that the node may still send to targets. `isSeen`: the user has pressed something since. */
  shown: { room: string; since: Vector; isSeen: boolean }[];
}

export function initialAlerts(): Alerts {
  return { stored: {}, local: {}, targets: [], kinds: [], shown: [] };
}
