/**
 * Saves the web app's settings, drafts and outbox in local storage. If this storage is missing or full, the web app
 * still works, but saves nothing for the next visit.
 *
 * Each outbox entry has its own key, so that tabs do not overwrite each other's entries. The browser's `storage` event
 * tells each tab what other tabs write.
 */
import type { TabChange } from "../machine/session/tabSync";
import { NAMESPACE as PREFIX } from "../transport/address";
import { notifySetting } from "./notifyPermission";
import {
  LIST_NAMES,
  type OutboxEntry,
  type ListName,
  type Lists,
  type SavedState,
  type Theme,
} from "../machine/model/state";

/**
 * The prefix of the storage keys of outbox entries. It must match the prefix in earlier versions of the web app, or an
 * upgrade would lose unsent messages.
 */
const OUTBOX_PREFIX = `${PREFIX}deed.`;
const DRAFT_PREFIX = `${PREFIX}draft.`;

export function saveValue(key: string, value: string | null): void {
  write(PREFIX + key, value);
}

/**
 * Deletes the saved sign-in token, but only if it is still `token`. Another tab may have signed in again meanwhile and
 * saved a new token, which all tabs need.
 */
export function forgetToken(token: string): void {
  if (read(`${PREFIX}token`) === token) saveValue("token", null);
}

/** Returns a value that was saved as JSON, or null if it is missing or fails the check. */
export function loadObject<T>(key: string, isValid: (value: unknown) => boolean): T | null {
  return parseJson(read(PREFIX + key), (value): value is T => isValid(value));
}

export function mayStoreCopyOf(uid: string): boolean {
  return (
    read(`${PREFIX}uid`) === uid && read(`${PREFIX}token`) !== null && read(`${PREFIX}offline`) !== "off"
  );
}

export function saveDraft(room: string, text: string): void {
  write(DRAFT_PREFIX + room, text === "" ? null : text);
}

export function saveOutboxEntry(entry: OutboxEntry): void {
  write(OUTBOX_PREFIX + entry.nonce, JSON.stringify(entry));
}

export function deleteOutboxEntry(nonce: string): void {
  write(OUTBOX_PREFIX + nonce, null);
}

export function loadSavedState(): SavedState {
  // Earlier versions of the web app kept their own list of mentions.
  saveValue("mentions", null);
  const theme = read(`${PREFIX}theme`);
  return {
    name: read(`${PREFIX}name`),
    uid: read(`${PREFIX}uid`),
    token: read(`${PREFIX}token`),
    member: read(`${PREFIX}member`),
    teamName: read(`${PREFIX}team`),
    rooms: parseNames(read(`${PREFIX}rooms`)),
    current: read(`${PREFIX}current`),
    theme: isTheme(theme) ? theme : "system",
    sound: read(`${PREFIX}sound`) === "on",
    foldsReplies: read(`${PREFIX}fold`) !== "off",
    storesCopy: read(`${PREFIX}offline`) !== "off",
    activeTab: read(`${PREFIX}used`),
    notify: notifySetting(read(`${PREFIX}notify`) === "on"),
    lists: Object.fromEntries(LIST_NAMES.map((key) => [key, parseNames(read(PREFIX + key))])) as Lists,
    outbox: entries(OUTBOX_PREFIX)
      .map(([, text]) => parseOutboxEntry(text))
      .filter((entry) => entry !== null)
      .sort((a, b) => a.made - b.made || (a.nonce < b.nonce ? -1 : 1)),
    drafts: new Map(entries(DRAFT_PREFIX)),
  };
}

/** Calls `onChange` for every change that another tab saves. */
export function watchOtherTabs(onChange: (change: TabChange) => void): void {
  addEventListener("storage", ({ key, oldValue, newValue, storageArea }) => {
    if (storageArea !== localStorage || !key?.startsWith(PREFIX)) return;
    const change = toTabChange(key, oldValue, newValue);
    if (change) onChange(change);
  });
}

export function toTabChange(key: string, oldValue: string | null, value: string | null): TabChange | null {
  if (key.startsWith(DRAFT_PREFIX)) {
    return { kind: "draft", room: key.slice(DRAFT_PREFIX.length), text: value ?? "" };
  }
  if (key.startsWith(OUTBOX_PREFIX)) return toOutboxChange(key.slice(OUTBOX_PREFIX.length), oldValue, value);
  switch (key.slice(PREFIX.length)) {
    case "theme":
      return { kind: "theme", theme: isTheme(value) ? value : "system" };
    case "sound":
      return { kind: "sound", on: value === "on" };
    case "fold":
      return { kind: "fold", on: value !== "off" };
    case "offline":
      return { kind: "offline", on: value !== "off" };
    case "notify":
      return { kind: "notify", notify: notifySetting(value === "on") };
    case "used":
      return { kind: "active_tab", tab: value };
    case "name":
      return value === null ? { kind: "signed_out" } : null;
    case "token":
      return toSignInChange(value);
    case "rooms": {
      const rooms = parseJson(value, isStringArray);
      return rooms && { kind: "rooms", rooms };
    }
    case "keywords":
    case "muted":
    case "favourites":
    case "changes":
    case "moved":
    case "sidebar":
    case "ignored":
    case "unsent":
    case "unreplicated":
    case "owner":
      return { kind: "list", key: key.slice(PREFIX.length) as ListName, names: parseNames(value) };
    case "left":
      return value === null ? null : { kind: "room_left", room: value.slice(value.indexOf(" ") + 1) };
    default:
      return null;
  }
}

function toOutboxChange(nonce: string, oldValue: string | null, value: string | null): TabChange | null {
  if (value === null)
    return {
      kind: "outbox_entry_removed",
      nonce,
      failed: (parseOutboxEntry(oldValue)?.problem ?? null) !== null,
    };
  const entry = parseOutboxEntry(value);
  return entry && { kind: "outbox_entry", entry };
}

/**
 * Returns the name, uid and token that another tab saved when it signed in, or null. A tab saves the token last, so
 * when the token changes, the stored name and uid are already up to date.
 */
function toSignInChange(token: string | null): TabChange | null {
  const name = read(`${PREFIX}name`);
  const uid = read(`${PREFIX}uid`);
  return token === null || name === null || uid === null ? null : { kind: "signed_in", name, uid, token };
}

function write(key: string, value: string | null): void {
  try {
    if (value === null) localStorage.removeItem(key);
    else localStorage.setItem(key, value);
  } catch {
    // The browser's storage can be full or blocked. The web app works without it.
  }
}

function read(key: string): string | null {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

function entries(prefix: string): [string, string][] {
  try {
    return Object.keys(localStorage)
      .filter((key) => key.startsWith(prefix))
      .map((key) => [key.slice(prefix.length), localStorage.getItem(key) ?? ""]);
  } catch {
    return [];
  }
}

function parseJson<T>(text: string | null, isValid: (value: unknown) => value is T): T | null {
  try {
    const value: unknown = JSON.parse(text ?? "null");
    return isValid(value) ? value : null;
  } catch {
    return null;
  }
}

/**
 * Parses a saved outbox entry, such as an unsent message. Old versions of the web app saved no `tab` field. The field
 * defaults to an empty string, which lets any tab send the entry.
 */
function parseOutboxEntry(text: string | null): OutboxEntry | null {
  const entry = parseJson(text, isOutboxEntry);
  return entry && { ...entry, tab: entry.tab ?? "" };
}

function parseNames(text: string | null): string[] {
  return parseJson(text, isStringArray) ?? [];
}

function isStringArray(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}

function isTheme(value: string | null): value is Theme {
  return value === "system" || value === "light" || value === "dark";
}

function isOutboxEntry(value: unknown): value is OutboxEntry {
  const entry = value as Partial<OutboxEntry> | null;
  return (
    typeof entry === "object" &&
    entry !== null &&
    typeof entry.nonce === "string" &&
    typeof entry.uid === "string" &&
    typeof entry.room === "string" &&
    typeof entry.made === "number" &&
    typeof entry.body?.kind === "string"
  );
}
