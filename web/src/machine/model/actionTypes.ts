/**
 * The actions that the state machine handles, such as a tick or a frame from the server, and the effects that it
 * returns, such as sending a frame or playing a sound.
 */
import type { Fitness } from "../../protocol/fitness";
import type { ClientFrame, ServerFrame } from "../../protocol/frames";
import type { StoredCopy } from "./offlineCopy";
import type { UpdateContext } from "./updateContext";
import type { OutboxEntry, ListName, SavedState, Theme, Transport, NotifySetting } from "./state";

/**
 * The time and the random number that come with an action: the state machine reads no clock and generates no random
 * numbers.
 */
export interface Moment {
  /** Milliseconds since the epoch. */
  now: number;
  /** A random number from 0 (inclusive) to 1 (exclusive). */
  random: number;
}

export type Action =
  // Actions about the web app as a whole.
  | {
      type: "started";
      tab: string;
      savedState: SavedState;
      pollOnly: boolean;
      room: string | null;
      /**
       * The browser's `isSecureContext`. The web app uses this value until the server says whether the connection is
       * secure.
       */
      isSecure: boolean;
    }
  | { type: "tick" }
  | { type: "visible"; on: boolean }
  | { type: "focused"; on: boolean }
  | { type: "attended"; on: boolean }
  /** A key, a click or a touch. */
  | { type: "pressed" }
  | { type: "network"; on: boolean }
  // Actions about the connection to the server. `serial` identifies the connection, so that the web app can ignore late
  // events from an earlier connection.
  | { type: "connection_opened"; serial: number }
  | { type: "connection_data"; serial: number }
  /** A part of a large frame has arrived. */
  | { type: "connection_progress"; serial: number }
  | { type: "connection_frame"; serial: number; frame: ServerFrame }
  | { type: "connection_closed"; serial: number }
  | { type: "look_ended"; serial: number; found: { bridge: string; fitness: Fitness } | null }
  | { type: "retry_due"; serial: number }
  | { type: "socket_probe_succeeded"; greeting: ServerFrame | null }
  // Actions about other tabs of this browser.
  | { type: "open_tabs_listed"; tabs: string[] | null }
  | { type: "tab_used" }
  | {
      type: "tab_changed";
      change:
        | { kind: "theme"; theme: Theme }
        | { kind: "sound"; on: boolean }
        | { kind: "fold" | "offline"; on: boolean }
        | { kind: "notify"; notify: NotifySetting }
        | { kind: "list"; key: ListName; names: string[] }
        | { kind: "active_tab"; tab: string | null }
        | { kind: "signed_in"; name: string; uid: string; token: string }
        | { kind: "signed_out" }
        | { kind: "rooms"; rooms: string[] }
        | { kind: "room_left"; room: string }
        | { kind: "draft"; room: string; text: string }
        | { kind: "outbox_entry"; entry: OutboxEntry }
        | { kind: "outbox_entry_removed"; nonce: string; failed: boolean };
    }
  /** The action that `Run` dispatches. */
  | { type: "run_handler"; handler: (context: UpdateContext) => void };

/** A function that changes the state and adds effects, such as `openRoom`. */
export type Handler<Args extends unknown[]> = (context: UpdateContext, ...args: Args) => void;

/** Runs a handler as one action, as in `run(openRoom, "lobby")`. */
export type Run = <Args extends unknown[]>(handler: Handler<Args>, ...args: Args) => void;

export type Effect =
  /** Without `bridge`, the connection goes to the best bridge that answers. */
  | { type: "open"; serial: number; transport: Transport; bridge?: string | undefined }
  /** Asks `only` one bridge, or all but those to `avoid`, for their fitness. The answer is the action `look_ended`. */
  | { type: "look_for_bridge"; serial: number; than: Fitness; only: string | null; avoid: string[] }
  | { type: "close"; serial: number }
  | { type: "send"; serial: number; frame: ClientFrame }
  | { type: "retry_after"; serial: number; ms: number }
  | { type: "probe_socket" }
  /** Asks the browser which tabs are open. The answer is the action `open_tabs_listed`. */
  | { type: "list_tabs" }
  /**
   * Saves a value for the next visit and for other tabs. The key `left` holds the name of the last room that the user
   * left, with a timestamp. The key `used` holds the id of the most recently used tab. The keys must not change,
   * because older versions of the web app use the same ones.
   */
  | {
      type: "save_value";
      key:
        | "name"
        | "uid"
        | "team"
        | "token"
        | "member"
        | "rooms"
        | "left"
        | "current"
        | "theme"
        | "sound"
        | "fold"
        | "offline"
        | "notify"
        | "alerts"
        | "pictures"
        | "used"
        | ListName;
      value: string | null;
    }
  /** Deletes the saved sign-in token, unless another tab has saved a new one meanwhile. */
  | { type: "forget_token"; token: string }
  /** Stores the offline copy; with null, deletes it. */
  | { type: "store_copy"; copy: StoredCopy | null }
  | { type: "fetch_pinned_file"; path: string }
  | { type: "load_emoji_names" }
  | { type: "page_down"; inThread: boolean }
  | { type: "save_draft"; room: string; text: string }
  | { type: "save_outbox_entry"; entry: OutboxEntry }
  | { type: "delete_outbox_entry"; nonce: string }
  | { type: "copy"; text: string }
  /** Copies the link to a message. */
  | { type: "copy_link"; id: string }
  | { type: "focus_composer"; evenOnPhones?: boolean; inThread?: boolean }
  | AlertEffect;

export type AlertEffect =
  | { type: "play_sound"; isUrgent?: boolean }
  /** With the permission, the browser also subscribes to Web Push. */
  | { type: "request_notify_permission" }
  | { type: "stop_push" }
  /** The browser replaces an earlier notification with the same tag. */
  | { type: "notify"; tag: string; room: string; title: string; body: string; isUrgent?: boolean };
