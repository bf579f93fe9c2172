/** The people, messages and frames that the tests share. */
import type { ClientFrame, Frame, ServerFrame, WireMessage, WireUpdate } from "../protocol/frames";
import type { ErrorCode, Person, RoomUnread, TargetInfo } from "../protocol/generated";

export const ORIGIN = "n1-aaaa2222";
export const SERVER = "chat/0.8.0";
export const MY_UID = "meuid2345678";
export const BOB: Person = { name: "bob", uid: "bob", presence: "offline" };
export const LENA: Person = { name: "lena", uid: "lena", presence: "online" };
export const PHONE: TargetInfo = { id: "a1", kind: "ntfy", name: "ntfy.example", text: "open" };
/** The fields that make a message the user's own. */
export const OWN = { uid: MY_UID, from: "mia" };

export function sessionFrame(re: number | string | undefined): Frame<"session"> {
  return {
    type: "session",
    ...(re !== undefined ? { re } : {}),
    user: "mia",
    uid: MY_UID,
    guest: true,
    role: "user",
    token: "token",
    node: "n1",
  };
}

export function roomFrame(
  re: number | string | undefined,
  messages: WireMessage[],
  overrides: Partial<Frame<"room">> = {},
): ServerFrame {
  const last = messages.at(-1)?.seq ?? 0;
  return {
    type: "room",
    ...(re !== undefined ? { re } : {}),
    room: "lobby",
    topic: "",
    private: false,
    total: 1,
    users: [{ name: "mia", uid: MY_UID }],
    messages,
    more: false,
    since: last > 0 ? { [ORIGIN]: last } : {},
    read: {},
    ...overrides,
  };
}

/** Returns bob's `n`th message, whose time is `n` milliseconds after the epoch. */
export function wireMessage(n: number, overrides: Partial<WireMessage> = {}): WireMessage {
  return {
    room: "lobby",
    id: `${overrides.uid ?? "bob"}.${n}`,
    nonce: `${n}`,
    from: "bob",
    uid: "bob",
    ts: n * 1000,
    origin: ORIGIN,
    seq: n,
    text: `m${n}`,
    ...overrides,
  };
}

export function newMessageFrame(n: number, overrides: Partial<WireMessage> = {}): Frame<"new_message"> {
  return { type: "new_message", ...wireMessage(n, overrides), room: overrides.room ?? "lobby" };
}

export function wireMessages(from: number, to: number): WireMessage[] {
  return Array.from({ length: to - from + 1 }, (_, i) => wireMessage(from + i));
}

/** Returns the `n`th event, which changes the message `id` in the lobby. */
export function updateFrame(n: number, id: string, change: Partial<WireUpdate>): Frame<"message_update"> {
  return { type: "message_update", room: "lobby", id, ts: n * 1000, origin: ORIGIN, seq: n, ...change };
}

export function errorFrame(code: ErrorCode, overrides: Partial<Frame<"error">> = {}): Frame<"error"> {
  return { type: "error", code, message: code, ...overrides };
}

export function entry(room: string, overrides: Partial<RoomUnread> = {}): RoomUnread {
  return { room, membership: "member", count: 0, mentions: 0, last: 0, ...overrides };
}

export function notifyFrame(overrides: Partial<Frame<"notify">> = {}): Frame<"notify"> {
  const empty = { words: [], ignore: [], stored: false, levels: {}, targets: [] };
  return { type: "notify", ...empty, kinds: ["web", "ntfy"], ...overrides };
}

/** Returns the requests of one type. */
export function only<T extends ClientFrame["type"]>(
  type: T,
  frames: ClientFrame[],
): Extract<ClientFrame, { type: T }>[] {
  return frames.filter((frame): frame is Extract<ClientFrame, { type: T }> => frame.type === type);
}
