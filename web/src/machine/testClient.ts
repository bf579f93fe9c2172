/** Runs the state machine without a browser: a test dispatches actions and server frames, and reads the effects. */
import type { ClientFrame, Frame, WireMessage, ServerFrame } from "../protocol/frames";
import { RESPONSE_TIMEOUT_MS } from "../protocol/limits";
import { changeDraft } from "./messages/composer";
import { submitComposer } from "./commands/slashCommands";
import type { Effect, Action, Handler } from "./model/actionTypes";
import {
  emptyLists,
  findRoom,
  initialState,
  type OutboxEntry,
  type Message,
  type SavedState,
  type Room,
} from "./model/state";
import { update } from "./update";

export const ORIGIN = "n1-aaaa2222";
export const MY_UID = "meuid2345678";

/** The requests of a start that a node of version 0.2.0 does not know. */
const NEWER_REQUESTS = [
  "unread",
  "directory",
  "notify",
  "team",
  "preferences",
  "groups",
  "followed_threads",
  "urgent_messages",
];

export class TestClient {
  readonly state = initialState();
  readonly effects: Effect[] = [];
  now = 1_000_000;
  random = 0;

  static emptySavedState(): SavedState {
    return {
      name: null,
      uid: null,
      token: null,
      member: null,
      teamName: null,
      rooms: [],
      current: null,
      theme: "system",
      sound: false,
      foldsReplies: true,
      storesCopy: true,
      activeTab: null,
      notify: "off",
      lists: emptyLists(),
      outbox: [],
      drafts: new Map(),
    };
  }

  dispatch(action: Action): Effect[] {
    const effects = update(this.state, action, { now: this.now, random: this.random });
    this.effects.push(...effects);
    return effects;
  }

  readonly run = <Args extends unknown[]>(handler: Handler<Args>, ...args: Args): Effect[] =>
    this.dispatch({ type: "run_handler", handler: (context) => handler(context, ...args) });

  start(savedState: Partial<SavedState> = {}, tab = ""): void {
    this.dispatch({
      type: "started",
      tab,
      savedState: { ...TestClient.emptySavedState(), ...savedState },
      pollOnly: false,
      room: null,
      isSecure: true,
    });
  }

  /** Receives a frame on the current connection. */
  receive(frame: ServerFrame): Effect[] {
    return this.dispatch({ type: "connection_frame", serial: this.state.connection.serial, frame });
  }

  /** Returns the frames sent since the last call. */
  takeSent(): ClientFrame[] {
    const frames = this.effects.filter((effect) => effect.type === "send").map((effect) => effect.frame);
    this.effects.length = 0;
    return frames;
  }

  advance(ms: number, stepMs = 500): void {
    for (const end = this.now + ms; this.now < end;) {
      this.now = Math.min(end, this.now + stepMs);
      this.dispatch({ type: "tick" });
    }
  }

  /** Advances the clock past the response timeout. The connection stays alive, but no response arrives. */
  waitForResponse(): void {
    for (const end = this.now + RESPONSE_TIMEOUT_MS; this.now <= end; this.advance(1000))
      this.dispatch({ type: "connection_data", serial: this.state.connection.serial });
  }

  /** Like `signIn`, at a node of version 0.2.0. The result lacks the requests that such a node refuses. */
  connect(): ClientFrame[] {
    const sent = this.signIn();
    const isNewer = ({ type }: ClientFrame) => NEWER_REQUESTS.includes(type);
    for (const { re = 0 } of sent.filter(isNewer))
      this.receive({ type: "error", re, code: "unknown_type", message: "unknown type" });
    return [...sent.filter((frame) => !isNewer(frame)), ...this.takeSent()];
  }

  /** Opens the connection, signs in, and returns the frames that the page sends afterwards. */
  signIn(guest = true): ClientFrame[] {
    this.dispatch({ type: "connection_opened", serial: this.state.connection.serial });
    const signIn = this.takeSent().find((frame) => frame.type === "user_join");
    this.receive({ ...(sessionFrame(signIn?.re) as Frame<"session">), guest });
    return this.takeSent();
  }

  /** Returns a client in the lobby, which contains `messages`. */
  static inLobby(messages: WireMessage[] = [], overrides: Partial<Frame<"room">> = {}): TestClient {
    const client = new TestClient();
    client.start({ name: "mia", token: "token" });
    const join = client.connect().find((frame) => frame.type === "join");
    client.receive(roomFrame(join?.re, messages, overrides));
    client.takeSent();
    return client;
  }

  loseConnection(): void {
    this.dispatch({ type: "connection_closed", serial: this.state.connection.serial });
    this.now += 200;
    this.dispatch({ type: "retry_due", serial: this.state.connection.serial });
    this.takeSent();
  }

  get lobby(): Room {
    const room = findRoom(this.state, "lobby");
    if (!room) throw new Error("no lobby");
    return room;
  }

  texts(): string[] {
    return this.messages().map((message) => message.text);
  }

  messages(): Message[] {
    return this.lobby.timeline.filter((item): item is Message => item.kind === "message");
  }

  submitText(text: string, nonce: string): void {
    this.run(changeDraft, text);
    this.run(submitComposer, nonce);
  }

  outbox(): OutboxEntry[] {
    return this.state.outbox;
  }
}

export function sessionFrame(re: number | string | undefined): ServerFrame {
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

export function newMessageFrame(n: number, overrides: Partial<WireMessage> = {}): ServerFrame {
  return { type: "new_message", ...wireMessage(n, overrides), room: overrides.room ?? "lobby" };
}

export function wireMessages(from: number, to: number): WireMessage[] {
  return Array.from({ length: to - from + 1 }, (_, i) => wireMessage(from + i));
}
