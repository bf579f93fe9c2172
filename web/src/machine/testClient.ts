/**
 * Runs the state machine without a browser: a test dispatches actions, and reads the state and the effects.
 *
 * Requests wait until the test calls `answer`, which passes them to the fake node. To hold an answer back or to write it
 * by hand, a test takes the request with `takeSent`.
 */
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
import { only, wireMessage } from "./testFrames";
import { type RequestType, TestNode } from "./testNode";
import type { RoomInfo } from "../protocol/generated";

export class TestClient {
  readonly node = new TestNode();
  readonly state = initialState();
  readonly effects: Effect[] = [];
  /** The values in the browser's storage. */
  readonly saved: Record<string, string | null> = {};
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
    for (const effect of effects) if (effect.type === "save_value") this.saved[effect.key] = effect.value;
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

  /** Lets the node answer until the web app has no more requests, except those of the `held` types. Returns all of them. */
  answer(sent = this.takeSent(), held: RequestType[] = []): ClientFrame[] {
    if (sent.length === 0) return [];
    for (const request of sent) if (!held.includes(request.type)) this.receiveAll(this.node.handle(request));
    return [...sent, ...this.answer(this.takeSent(), held)];
  }

  /** Lets time pass while the node answers. Returns the requests, except pings. */
  settle(ms = 2000): ClientFrame[] {
    const sent = this.answer();
    for (let passed = 0; passed < ms; passed += 500) {
      this.advance(500);
      sent.push(...this.answer());
    }
    return sent.filter(({ type }) => type !== "ping");
  }

  /** Lets bob write his `n`th message at the node. */
  post(n: number, overrides: Partial<WireMessage> = {}): Effect[] {
    return this.receiveAll(this.node.store(wireMessage(n, overrides)));
  }

  /** Lets the node announce a new list of rooms, which has just these. */
  listRooms(rooms: (Partial<RoomInfo> & { room: string })[]): void {
    const empty = { topic: "", total: 0, private: false, joined: false, last: 0, unread: 0 };
    this.node.override("browse_rooms", () => ({
      type: "rooms_page",
      rooms: rooms.map((room) => ({ ...empty, ...room })),
    }));
    this.receive({ type: "rooms_changed" });
    this.answer();
  }

  private receiveAll(frames: ServerFrame[]): Effect[] {
    const { serial } = this.state.connection;
    return frames.flatMap((frame) => this.dispatch({ type: "connection_frame", serial, frame }));
  }

  /** Opens the connection and signs in. Returns the requests that follow, which have no answers yet. */
  signIn(): ClientFrame[] {
    this.dispatch({ type: "connection_opened", serial: this.state.connection.serial });
    for (const request of only("user_join", this.takeSent())) this.receiveAll(this.node.handle(request));
    return this.takeSent();
  }

  /** Signs in, and lets the node answer all requests but those of the `held` types. Returns all of them. */
  connect(...held: RequestType[]): ClientFrame[] {
    return this.answer(this.signIn(), held);
  }

  /** Starts a member's tab, and returns all requests of the start. */
  startAsMember(saved: Partial<SavedState> = {}): ClientFrame[] {
    this.node.isMember = true;
    this.start({ name: "mia", token: "token", ...saved });
    return this.connect();
  }

  /** Returns a member's client in the lobby. The member has read `messages`, and is in their rooms too. */
  static member(messages: WireMessage[] = [], saved: Partial<SavedState> = {}): TestClient {
    const client = new TestClient();
    client.node.messages = messages;
    client.startAsMember({ rooms: ["lobby", ...messages.map(({ room }) => room)], ...saved });
    client.settle();
    return client;
  }

  /** Returns a guest's client in the lobby, which has loaded all `messages`, however many they are. */
  static inLobby(messages: WireMessage[] = [], overrides: Partial<Frame<"room">> = {}): TestClient {
    const client = new TestClient();
    client.node.messages = [...messages];
    client.start({ name: "mia", token: "token" });
    for (const request of client.signIn())
      for (const frame of client.node.handle(request))
        client.receive(frame.type === "room" ? { ...frame, messages, more: false, ...overrides } : frame);
    client.answer();
    return client;
  }

  loseConnection(): void {
    this.dispatch({ type: "connection_closed", serial: this.state.connection.serial });
    this.now += 200;
    this.dispatch({ type: "retry_due", serial: this.state.connection.serial });
    this.takeSent();
  }

  room(name = this.state.current): Room {
    const room = findRoom(this.state, name);
    if (!room) throw new Error(`the web app has no room ${name}`);
    return room;
  }

  get lobby(): Room {
    return this.room("lobby");
  }

  roomNames(): string[] {
    return this.state.rooms.map(({ name }) => name);
  }

  toasts(): string[] {
    return this.state.toasts.map(({ text }) => text);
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
