/**
 * Validates incoming frames, because the state machine and the views rely on their fields. Invalid frames and frames of
 * unknown types are ignored.
 */
import type { ServerFrame } from "./frames";
import type {
  Limits,
  MemberInfo,
  Message,
  MessageUpdate,
  NodeInfo,
  OtherSide,
  RoomInfo,
  UserInfo,
} from "./generated";

export type Check = (value: unknown) => boolean;
/** A check for every field, including the optional ones. */
export type Checks<T> = { [K in keyof Required<T>]: Check };

/** Rejects unpaired surrogates: UTF-8 cannot encode them, and `encodeURIComponent` throws on them. */
export const text: Check = (value) => typeof value === "string" && !/[\ud800-\udfff]/u.test(value);
/** Rejects infinity, which `JSON.parse` returns for numbers that are too large. */
export const number: Check = (value) => Number.isFinite(value);
export const boolean: Check = (value) => typeof value === "boolean";
const any: Check = () => true;
const requestId: Check = (value) => text(value) || number(value);
export const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);
export const arrayOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);
const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);
export const objectOf =
  <T>(checks: Checks<T>): Check =>
  (value) =>
    isObject(value) && Object.entries<Check>(checks).every(([name, check]) => check(value[name]));
/**
 * Validates an object with arbitrary keys. Deletes the key `__proto__`, because copying it to another object would set
 * that object's prototype.
 */
const recordOf =
  (check: Check): Check =>
  (value) => {
    if (!isObject(value)) return false;
    delete value["__proto__"];
    return Object.values(value).every(check);
  };

export const re = optional(requestId);
const vector = recordOf(number);
const user = objectOf<UserInfo>({ name: text, uid: text, away: optional(boolean) });
const member = objectOf<MemberInfo>({ name: text, uid: text, manager: optional(boolean) });
const messageUpdate: Checks<MessageUpdate> = {
  room: text,
  id: text,
  ts: number,
  origin: text,
  seq: number,
  text: optional(text),
  edited: optional(number),
  deleted: optional(boolean),
  reactions: optional(recordOf(arrayOf(text))),
};
const message: Checks<Message> = {
  ...messageUpdate,
  from: text,
  uid: text,
  nonce: text,
  reply_to: optional(text),
  late: optional(boolean),
};
export const messages = arrayOf(objectOf(message));
const updates = optional(arrayOf(objectOf(messageUpdate)));
const room = objectOf<RoomInfo>({
  room: text,
  topic: text,
  total: number,
  private: boolean,
  joined: boolean,
  last: number,
  unread: number,
  visited: optional(boolean),
  own: optional(boolean),
  user: optional(text),
});
const otherSide = objectOf<OtherSide>({ uid: text, here: boolean });
const limits = objectOf<Limits>({ line: number, text: number, name: number, room: number, history: number });
const node = objectOf<NodeInfo>({
  name: text,
  address: text,
  up: boolean,
  rtt_us: optional(number),
  down_s: optional(number),
});

type Type = ServerFrame["type"];
type FieldsOf<T extends Type> = Omit<Extract<ServerFrame, { type: T }>, "type">;

/** The response frames whose validators are loaded lazily, together with the dialog or panel that needs them. */
type DeferredType =
  "ticket" | "tickets" | "devices" | "app" | "people" | "removed" | "access" | "audit" | "results";
type FrameChecks<T extends Type> = { [K in T]: Checks<FieldsOf<K>> };

const FRAME_CHECKS: FrameChecks<Exclude<Type, DeferredType>> = {
  connect: {
    protocol: number,
    server: text,
    node: text,
    time: number,
    limits,
    secure: optional(boolean),
    access: optional(text),
    tls: optional(text),
    hint: optional(text),
  },
  session: {
    re,
    user: text,
    uid: text,
    guest: boolean,
    rank: optional(text),
    role: text,
    token: text,
    node: text,
    rooms: optional(arrayOf(text)),
    former: optional(text),
    poll: optional(text),
  },
  room: {
    re,
    room: text,
    topic: text,
    private: boolean,
    created: optional(boolean),
    retention: optional(number),
    total: number,
    users: arrayOf(user),
    messages,
    updates,
    more: boolean,
    since: vector,
    read: vector,
  },
  ok: { re, ts: optional(number), origin: optional(text), seq: optional(number) },
  user_join: { room: text, user, total: number },
  user_leave: { room: text, user: text, uid: text, reason: text, total: number },
  user_list_update: {
    re,
    room: text,
    total: number,
    joined: optional(arrayOf(user)),
    left: optional(arrayOf(text)),
    users: optional(arrayOf(user)),
    members: optional(arrayOf(member)),
  },
  away: { room: text, user: text, uid: text, on: boolean },
  renamed: { uid: text, from: text, to: text },
  rooms: { re, rooms: arrayOf(room) },
  topic: { re, room: text, topic: text, user: text, ts: number, origin: text, seq: number },
  sent: {
    re,
    nonce: text,
    room: text,
    id: text,
    ts: number,
    origin: text,
    seq: number,
    copies: number,
  },
  new_message: message,
  message_update: messageUpdate,
  history: {
    re,
    room: text,
    with: optional(otherSide),
    messages,
    updates,
    more: boolean,
    since: optional(vector),
  },
  gap: { room: text, since: vector },
  typing: { room: text, user: text, uid: text, on: boolean },
  read: { room: text, since: vector },
  pong: { re, time: number, stores: optional(boolean) },
  // `figures` are statistics for administrators. The page does not use them, so it accepts any value.
  stats: {
    re,
    node: text,
    server: text,
    uptime_s: number,
    nodes: arrayOf(node),
    without_tls: optional(arrayOf(text)),
    figures: any,
  },
  disconnect: { reason: text, message: text },
  error: {
    re,
    code: text,
    message: text,
    retry_after_ms: optional(number),
    suggestion: optional(text),
    member: optional(boolean),
  },
  no_node: {},
  rank: { rank: text },
  signed_in: { device: text, address: text },
  invited: { room: text, by: text, manager: optional(boolean) },
  joined: { room: text },
  kept: {},
  muted: { room: optional(text), until: optional(number), why: optional(text) },
  expelled: { room: text, now: optional(text) },
  successor: { room: text, write_to: text },
  password_replaced: { until: number },
  retention: { re, room: optional(text), days: number, from: optional(number) },
};

/** Registers validators for more types of answers. `parseFrame` rejects a frame whose type has no validator. */
export function acceptFrames(checks: Partial<FrameChecks<DeferredType>>): void {
  Object.assign(FRAME_CHECKS, checks);
}

/** Returns the value as a frame, or null if it is not a valid one. */
export function parseFrame(value: unknown): ServerFrame | null {
  if (!isObject(value)) return null;
  const type = value["type"];
  if (typeof type !== "string" || !Object.hasOwn(FRAME_CHECKS, type)) return null;
  return objectOf(FRAME_CHECKS[type as keyof typeof FRAME_CHECKS] as Record<string, Check>)(value)
    ? (value as unknown as ServerFrame)
    : null;
}
