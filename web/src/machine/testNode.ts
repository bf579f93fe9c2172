/**
 * The fake node of all tests, which serves one session of mia. `testNode.test.ts` checks it against the transcripts of a
 * real node.
 */
import type { ClientFrame, ServerFrame, Vector, WireMessage } from "../protocol/frames";
import type {
  ErrorCode,
  Membership,
  NamedUser,
  Person,
  RoomInfo,
  RoomUnread,
  SavedMessage,
  ThreadState,
  UrgentMessage,
  UserPreferences,
} from "../protocol/generated";
import { PIN } from "./model/reactionSigns";
import { isDirect, isPrivate, type MessageChange, DEFAULT_ROOM } from "./model/room";
import { BOB, errorFrame, LENA, MY_UID, notifyFrame, ORIGIN, OWN, sessionFrame } from "./testFrames";

export type RequestType = ClientFrame["type"];
type RequestOf<T extends RequestType> = Extract<ClientFrame, { type: T }>;

const ME = { name: "mia", uid: MY_UID };
const OK = { type: "ok" } as const;
const DONE = { type: "done" } as const;

interface NodeRoom {
  name: string;
  topic: string;
  /** Whether this session has joined the room. */
  isJoined: boolean;
  membership: Membership;
  /** The other people who are online in the room. */
  others: NamedUser[];
  /** Later messages are unread, unless mia has read them one by one. */
  readSeq: number;
  readMarker: Vector;
}

class Refusal extends Error {
  constructor(readonly code: ErrorCode) {
    super(code);
  }
}

export class TestNode {
  isMember = false;
  origin = ORIGIN;
  people = [BOB, LENA];
  apps = ["deploy"];
  readonly rooms = new Map<string, NodeRoom>();
  /** The messages of all rooms, the oldest first. */
  messages: WireMessage[] = [];
  /** The number of the last event, if that is not the last of `messages`. */
  seq = 0;
  /** Entries of `unread` that replace the node's own counts for their rooms, until mia marks a message there. */
  counts: RoomUnread[] = [];
  threads: ThreadState[] = [];
  urgent: UrgentMessage[] = [];
  saved: SavedMessage[] = [];
  preferences: UserPreferences = { favourites: [], muted: [], bare_names: true, urgent_when_quiet: true };
  notify = notifyFrame();

  /** Only a session that has asked for counts or settings gets the notices about them. */
  private isWatcher = false;
  private readonly readAlone = new Set<string>();
  /** For each changed message, the number of its last change. */
  private readonly changedAt = new Map<string, number>();
  private readonly overrides = new Map<RequestType, (request: never) => ServerFrame | undefined>();

  /** Returns the answer to a request, followed by the notices that it causes. Throws for an unknown request. */
  handle(request: ClientFrame): ServerFrame[] {
    const [answer, ...notices] = this.framesFor(request);
    // The web app must not share objects with the node.
    return answer ? JSON.parse(JSON.stringify([{ ...answer, re: request.re }, ...notices])) : [];
  }

  /** Answers the requests of a type by hand, whenever `answer` returns a frame. */
  override<T extends RequestType>(type: T, answer: (request: RequestOf<T>) => ServerFrame | undefined): void {
    this.overrides.set(type, answer);
  }

  refuse(type: RequestType, ...error: Parameters<typeof errorFrame>): void {
    this.override(type, () => errorFrame(...error));
  }

  /** Ends all overrides and refusals. */
  restore(): void {
    this.overrides.clear();
  }

  private hasRoom(name: string): boolean {
    return (
      /^[@&]/.test(name) ||
      this.rooms.has(name) ||
      [...this.counts, ...this.messages].some(({ room }) => room === name)
    );
  }

  /** Returns a room, which is created if it is missing. */
  room(name: string): NodeRoom {
    const isJoined = isDirect(name);
    const membership = isJoined ? "member" : "outside";
    const room = this.rooms.get(name) ?? {
      name,
      topic: "",
      isJoined,
      membership,
      others: [],
      readSeq: 0,
      readMarker: {},
    };
    this.rooms.set(name, room);
    return room;
  }

  /** Stores a message, and returns the frames that tell the session of it. */
  store(message: WireMessage): ServerFrame[] {
    this.messages.push(message);
    return this.room(message.room).isJoined ? [{ type: "new_message", ...message }] : [];
  }

  /** Returns the place of a new event in the log. */
  nextEvent(): { ts: number; origin: string; seq: number } {
    this.seq = this.lastSeq + 1;
    return { ts: this.seq * 1000, origin: ORIGIN, seq: this.seq };
  }

  readonly handlers: { [T in RequestType]?: (request: RequestOf<T>) => ServerFrame[] } = {
    user_join: () => {
      this.isWatcher = false;
      for (const room of this.rooms.values()) room.isJoined = isDirect(room.name);
      return [this.session()];
    },
    password: () => {
      this.isMember = true;
      return [this.session()];
    },
    quit: () => [{ type: "disconnect", reason: "quit", message: "goodbye" }],
    ping: () => [{ type: "pong", time: 1 }],

    join: (request) => this.join(request),
    leave: ({ room }) => {
      this.room(room).isJoined = false;
      return [OK, ...this.setMembership(room, "left")];
    },
    add_member: ({ room, user }) => [DONE, ...(user ? [] : this.setMembership(room, "member"))],
    browse_rooms: () => [
      { type: "rooms_page", rooms: [...this.rooms.values()].map((room) => this.listed(room)) },
    ],
    conversation: ({ users }) => {
      const people = users.map((user) => this.named(user));
      const names = people.map(({ name }) => name).join("-");
      return [{ type: "conversation", room: (people.length > 1 ? "&" : "@") + names, people }];
    },
    topic: ({ room, topic }) => {
      this.room(room).topic = topic;
      const frame = { type: "topic", room, topic, user: ME.name, ...this.nextEvent() } as const;
      return [frame, frame];
    },

    who: ({ room }) => [{ type: "user_list_update", room, ...this.online(room) }],
    room_members: ({ room }) => {
      const members = this.online(room).users.filter(({ name }) => !this.person(name)?.guest);
      return [{ type: "room_members", room, members }];
    },
    directory: () => [{ type: "directory", people: this.everybody(), apps: this.apps }],
    find_users: ({ users }) => [
      { type: "users", people: users.flatMap((user) => this.person(user) ?? []), apps: [] },
    ],
    away: ({ on }) => {
      const rooms = [...this.rooms.values()].filter(({ isJoined }) => isJoined);
      return [
        OK,
        ...rooms.map(({ name }) => ({ type: "away" as const, room: name, user: ME.name, uid: ME.uid, on })),
      ];
    },
    typing: () => [],
    team: () => [{ type: "team", rooms: [] }],
    groups: () => [{ type: "groups", groups: [] }],

    history: (request) => {
      const { room } = request;
      const partner = isDirect(room) ? this.person(room.slice(1)) : undefined;
      const other = partner && { with: { uid: partner.uid, here: partner.presence !== "offline" } };
      return [{ type: "history", room, ...other, ...this.page(request) }];
    },
    send: (request) => this.send(request),
    edit: ({ id, text }) => this.change(id, (edited) => ({ text, edited })),
    delete: ({ id }) => {
      delete this.message(id).text;
      delete this.message(id).edited;
      delete this.message(id).reactions;
      return this.change(id, () => ({ deleted: true }));
    },
    react: ({ id, emoji, on = true }) => {
      const { [emoji]: before = [], ...others } = this.message(id).reactions ?? {};
      const names = toggled(before, ME.name, on);
      return this.change(id, () => ({
        reactions: names.length > 0 ? { ...others, [emoji]: names } : others,
      }));
    },
    locate: ({ id }) => [{ type: "located", room: this.message(id).room, id }],
    linked_message: ({ id }) => [{ type: "linked_message", message: this.message(id) }],
    pins: ({ room }) => {
      const messages = this.messagesIn(room).filter(({ reactions }) => reactions?.[PIN]);
      return [{ type: "pins", room, messages, more: false }];
    },
    saved: () => [{ type: "saved", entries: this.saved }],
    save: ({ id, on = true, remind_at }) => {
      this.saved = this.saved.filter(({ message }) => message.id !== id);
      if (on) this.saved.push({ message: this.message(id), saved_at: 1, ...(remind_at && { remind_at }) });
      return [DONE, ...this.notices({ type: "saved_changed" })];
    },
    offline_copy: (request) => {
      const rooms = request.rooms.map((room) => ({
        room,
        reset: { key: room, from: 0, saved: [] },
        messages: this.messagesIn(room),
      }));
      return [{ type: "offline_copy", persist: this.isMember, rooms, since: this.since }];
    },

    thread: ({ room, id }) => [
      { type: "thread", room, id: this.rootOf(id), messages: this.threadOf(id), more: false },
    ],
    threads: (request) => [this.summaries(request)],
    followed_threads: () => [
      { type: "followed_threads", threads: this.threads.filter(({ unread }) => unread > 0) },
    ],
    urgent_messages: () => [{ type: "urgent_messages", messages: this.urgent }],

    unread: (request) => {
      if (request.room !== undefined && !this.hasRoom(request.room)) throw new Refusal("no_such_room");
      this.isWatcher = true;
      const own = [...this.rooms.values()].filter(({ membership }) => membership !== "outside");
      const all = new Set([...this.counts.map(({ room }) => room), ...own.map(({ name }) => name)]);
      const names = request.room === undefined ? [...all] : [this.label(request.room)];
      const rooms = names.map((name) => ({
        ...(request.folded !== undefined && { in_threads: 0 }),
        ...(this.counts.find(({ room }) => room === name) ?? this.count(name, request)),
      }));
      return [{ type: "unread", rooms, since: this.since, origin: this.origin }];
    },
    read: ({ room, since }) => {
      Object.assign(this.room(this.label(room)), { readSeq: since[ORIGIN] ?? 0, readMarker: since });
      return [OK];
    },
    read_up_to: ({ room, id, folded }) => [DONE, ...this.setRead(room, this.message(id).seq, folded)],
    mark_unread: ({ room, id }) => [DONE, ...this.setRead(room, this.message(id).seq - 1)],
    mark_read: ({ room }) => [
      DONE,
      ...(room === undefined ? [...this.rooms.keys()] : [room]).flatMap((room): ServerFrame[] => [
        { type: "read", room, since: this.since },
        ...this.setRead(room, this.lastSeq),
      ]),
    ],
    read_message: ({ id }) => {
      this.readAlone.add(id);
      const { room } = this.message(id);
      return [DONE, ...this.notices({ type: "threads_changed" }, { type: "unread_changed", room })];
    },
    seen: () => [DONE],

    notify: (request) => this.changeNotify(request),
    preferences: ({ type, re: _re, room = "", muted, favourite, ...switches }) => {
      const { preferences } = this;
      if (muted !== undefined) preferences.muted = toggled(preferences.muted, room, muted);
      if (favourite !== undefined) preferences.favourites = toggled(preferences.favourites, room, favourite);
      const frame = { type, ...Object.assign(preferences, switches) };
      return this.settings(frame, room !== "" || Object.keys(switches).length > 0, "bare_names" in switches);
    },
  };

  private framesFor(request: ClientFrame): ServerFrame[] {
    const byHand = this.overrides.get(request.type)?.(request as never);
    if (byHand) return [byHand];
    const handler = this.handlers[request.type];
    if (!handler) throw new Error(`the fake node does not know the request ${JSON.stringify(request)}`);
    try {
      return handler(request as never);
    } catch (error) {
      if (error instanceof Refusal) return [errorFrame(error.code)];
      throw error;
    }
  }

  private session(): ServerFrame {
    return { ...sessionFrame(undefined), ...(this.isMember && { guest: false, rank: "member" }) };
  }

  private join(request: RequestOf<"join">): ServerFrame[] {
    const { room: name } = request;
    const isNew = !this.rooms.has(name) && this.messagesIn(name).length === 0;
    const room = this.room(name);
    room.isJoined = true;
    if (room.membership === "outside") room.readSeq = this.lastSeq;
    const fields = {
      room: name,
      topic: room.topic,
      private: isPrivate(name),
      read: room.readMarker,
      since: this.since,
    };
    return [
      {
        type: "room",
        ...fields,
        ...(isNew && { created: true }),
        ...this.online(name),
        ...this.page(request),
      },
      ...this.setMembership(name, "member"),
    ];
  }

  private setMembership(room: string, membership: Membership): ServerFrame[] {
    const before = this.room(room).membership;
    if (before === membership) return [];
    this.room(room).membership = membership;
    // Everybody starts as a member of the lobby.
    if (room === DEFAULT_ROOM && before === "outside") return [];
    return this.notices({ type: "member_changed", room, user: ME, member: membership === "member" });
  }

  private online(name: string): { total: number; users: NamedUser[] } {
    const { isJoined, others } = this.room(name);
    const users = isJoined ? [ME, ...others] : others;
    return { total: users.length, users };
  }

  private listed({ name: room, topic, isJoined: joined }: NodeRoom): RoomInfo {
    const kind = isDirect(room)
      ? { total: 2, private: true, visited: true }
      : { total: this.online(room).total, private: isPrivate(room) };
    return { room, topic, joined, last: this.messagesIn(room).at(-1)?.ts ?? 0, unread: 0, ...kind };
  }

  private page(request: RequestOf<"join" | "history">): {
    messages: WireMessage[];
    more: boolean;
    since?: Vector;
  } {
    const { room, limit = 50 } = request;
    const all = this.messagesIn(room);
    const oldest = (found: WireMessage[]) => ({
      messages: found.slice(0, limit),
      more: found.length > limit,
    });
    if ("after" in request) return oldest(all.filter(({ ts }) => ts > request.after));
    if ("since" in request) {
      const known = request.since[ORIGIN] ?? 0;
      const page = oldest(all.filter(({ id, seq }) => (this.changedAt.get(id) ?? seq) > known));
      return { ...page, since: page.more ? { [ORIGIN]: page.messages.at(-1)?.seq ?? 0 } : this.since };
    }
    const end =
      "id" in request ? this.message(request.id).ts + 1 : "before" in request ? request.before : Infinity;
    const found = all.filter(({ ts }) => ts < end);
    return { messages: found.slice(-limit), more: found.length > limit };
  }

  private send({ room: to, text, nonce = "", reply_to }: RequestOf<"send">): ServerFrame[] {
    const room = this.label(to);
    const id = `${MY_UID}.${nonce}`;
    if (!this.room(room).isJoined) throw new Refusal("not_in_room");
    const notices = this.messages.some((message) => message.id === id)
      ? []
      : this.store({ room, id, ...OWN, ...this.nextEvent(), text, nonce, ...(reply_to && { reply_to }) });
    const { ts, origin, seq } = this.message(id);
    return [{ type: "sent", nonce, room, id, ts, origin, seq, copies: 1 }, ...notices];
  }

  private change(id: string, changeAt: (ts: number) => MessageChange): ServerFrame[] {
    const message = this.message(id);
    const event = this.nextEvent();
    const change = changeAt(event.ts);
    Object.assign(message, change);
    this.changedAt.set(id, event.seq);
    return [
      { ...OK, ...event },
      { type: "message_update", room: message.room, id, ...event, ...change },
    ];
  }

  private summaries({ room, ids }: RequestOf<"threads">): ServerFrame {
    const roots = ids.map((id) => [id, this.rootOf(id)] as const);
    const threads = [...new Set(roots.map(([, root]) => root))].flatMap((id) => {
      const replies = this.threadOf(id).filter((reply) => reply.id !== id && !reply.deleted);
      const people = [...new Set(replies.map(({ from }) => from))].map((name) => this.named(name));
      return replies.slice(-1).map(({ ts }) => ({ id, replies: replies.length, people, last: ts }));
    });
    return {
      type: "threads",
      room,
      threads,
      roots: Object.fromEntries(roots.filter(([id, root]) => id !== root)),
    };
  }

  private count(room: string, { words = [], ignore = [], folded }: RequestOf<"unread">): RoomUnread {
    const { membership, readSeq } = this.room(room);
    const all = this.messagesIn(room);
    const uncovered = all
      .filter(({ id, seq, deleted }) => seq > readSeq && !deleted && !this.readAlone.has(id))
      .filter(({ uid }) => uid !== MY_UID && !ignore.includes(`=${uid}`));
    const mentions = uncovered.filter(
      ({ text }) => isDirect(room) || [ME.name, ...words].some((word) => text?.includes(word)),
    );
    const unread = uncovered.filter((message) => !folded || !message.reply_to || mentions.includes(message));
    return {
      room,
      membership,
      count: unread.length,
      mentions: mentions.length,
      ...(unread.length < uncovered.length && { has_folded: true }),
      last: all.at(-1)?.ts ?? 0,
      ...(unread[0] && { first: { id: unread[0].id, ts: unread[0].ts } }),
      ...(isDirect(room) && { people: [this.named(room.slice(1))] }),
    };
  }

  private setRead(room: string, seq: number, only_read = false): ServerFrame[] {
    this.room(room).readSeq = seq;
    this.counts = this.counts.filter((entry) => entry.room !== room);
    return this.notices({ type: "unread_changed", room, ...(only_read && { only_read }) });
  }

  private changeNotify({
    room,
    level,
    words,
    ignore,
    pause,
    quiet,
    zone,
  }: RequestOf<"notify">): ServerFrame[] {
    if ((pause ?? quiet) !== undefined) throw new Error("the fake node knows no pauses and no quiet hours");
    const { notify } = this;
    this.isWatcher = true;
    if (room && level) notify.levels[room] = level;
    if (words) notify.words = words;
    if (zone) notify.zone = zone;
    if (ignore)
      notify.ignore = ignore.map((user) => ({
        ...this.named(user),
        ...(this.person(user)?.guest && { by_name: true }),
      }));
    const changesCounts = Boolean(words ?? ignore);
    notify.stored ||= changesCounts;
    const frame = { ...(this.isMember && { key: "a2V5" }), ...notify };
    return this.settings(frame, changesCounts || (level ?? zone) !== undefined, changesCounts);
  }

  /** A change of settings reaches all of mia's sessions, also the one that has made it. */
  private settings(frame: ServerFrame, isChanged: boolean, changesCounts: boolean): ServerFrame[] {
    if (changesCounts) return [frame, ...this.notices(frame, { type: "unread_changed" })];
    return isChanged ? [frame, ...this.notices(frame)] : [frame];
  }

  private notices(...frames: ServerFrame[]): ServerFrame[] {
    return this.isWatcher ? frames : [];
  }

  private get lastSeq(): number {
    return Math.max(this.seq, this.messages.at(-1)?.seq ?? 0);
  }

  private get since(): Vector {
    return this.lastSeq > 0 ? { [ORIGIN]: this.lastSeq } : {};
  }

  private messagesIn(name: string): WireMessage[] {
    return this.messages.filter(({ room }) => room === name);
  }

  private message(id: string): WireMessage {
    const message = this.messages.find((other) => other.id === id);
    if (!message) throw new Refusal("no_such_message");
    return message;
  }

  private rootOf(id: string): string {
    const parent = this.message(id).reply_to;
    return parent === undefined ? id : this.rootOf(parent);
  }

  private threadOf(id: string): WireMessage[] {
    return this.messages.filter((other) => this.rootOf(other.id) === this.rootOf(id));
  }

  private everybody(): Person[] {
    return [{ ...ME, presence: "online", ...(!this.isMember && { guest: true }) }, ...this.people];
  }

  /** `user` is a name, or `=` and a uid. */
  private person(user: string): Person | undefined {
    return this.everybody().find(({ name, uid }) => user === name || user === `=${uid}`);
  }

  private named(user: string): NamedUser {
    const person = this.person(user);
    if (!person) throw new Refusal("no_such_user");
    return { name: person.name, uid: person.uid };
  }

  private label(room: string): string {
    return isDirect(room) ? `@${this.named(room.slice(1)).name}` : room;
  }
}

function toggled(list: string[], item: string, on: boolean): string[] {
  return [...list.filter((other) => other !== item), ...(on ? [item] : [])];
}
