/** Plays a node that counts unread messages: it answers the page's requests from what a test has set. */
import type { ClientFrame, Frame, ServerFrame, WireMessage } from "../protocol/frames";
import type { Person, RoomUnread, ThreadState, UrgentMessage, UserPreferences } from "../protocol/generated";
import { findRoom, type Room, type SavedState } from "./model/state";
import { ORIGIN, roomFrame, TestClient } from "./testClient";

export const BOB: Person = { name: "bob", uid: "bob", presence: "offline" };
export const LENA: Person = { name: "lena", uid: "lena", presence: "online" };

export class TestNode {
  readonly client = new TestClient();
  /** The entries of `unread`. Other rooms have nothing unread. */
  counts: RoomUnread[] = [];
  /** The last event that the counts include. */
  counted = 0;
  messages: WireMessage[] = [];
  /** The names in the list of rooms. */
  openRooms: string[] = [];
  threads: ThreadState[] = [];
  urgent: UrgentMessage[] = [];
  preferences: UserPreferences = { favourites: [], muted: [], bare_names: true, urgent_when_quiet: true };
  /** Answers a request in place of the default. */
  respond: (frame: ClientFrame) => ServerFrame | undefined = () => undefined;

  /** Signs in a member, and returns all requests of the start. */
  start(saved: Partial<SavedState> = {}): ClientFrame[] {
    this.client.start({ name: "mia", token: "token", ...saved });
    this.client.state.connection.isSecure = true;
    return this.answer(this.client.signIn(false));
  }

  /** Answers requests until the page has no more, and returns them. */
  answer(sent = this.client.takeSent()): ClientFrame[] {
    if (sent.length === 0) return [];
    for (const frame of sent) {
      const answer = this.respond(frame) ?? this.answerTo(frame);
      if (answer) this.client.receive({ ...answer, re: frame.re } as ServerFrame);
    }
    return [...sent, ...this.answer()];
  }

  room(name: string): Room {
    const room = findRoom(this.client.state, name);
    if (!room) throw new Error(`the page has no room ${name}`);
    return room;
  }

  roomNames(): string[] {
    return this.client.state.rooms.map(({ name }) => name);
  }

  private answerTo(frame: ClientFrame): ServerFrame | undefined {
    const messages = this.messages.filter(({ room }) => "room" in frame && room === frame.room);
    switch (frame.type) {
      case "unread": {
        const listed = this.counts.filter(({ room }) => room === (frame.room ?? room));
        const rooms = listed.length === 0 && frame.room !== undefined ? [entry(frame.room)] : listed;
        return { type: "unread", rooms, since: { [ORIGIN]: this.counted } };
      }
      case "browse_rooms": {
        const listed = { topic: "", total: 0, private: false, joined: false, last: 0, unread: 0 };
        return { type: "rooms_page", rooms: this.openRooms.map((room) => ({ room, ...listed })) };
      }
      case "directory":
        return { type: "directory", people: [BOB, LENA], apps: ["deploy"] };
      case "join": {
        const newest = messages.slice(-(frame.limit ?? 50));
        return roomFrame(frame.re, newest, { room: frame.room, more: newest.length < messages.length });
      }
      case "history": {
        const end = messages.findIndex(({ id }) => "id" in frame && id === frame.id) + 1 || messages.length;
        const page = messages.slice(0, end).filter(({ ts }) => ts > ("after" in frame ? frame.after : 0));
        return { type: "history", room: frame.room, messages: page, more: false };
      }
      case "offline_copy":
        return { type: "offline_copy", persist: true, rooms: [], since: {} };
      case "followed_threads":
        return { type: "followed_threads", threads: this.threads.filter(({ unread }) => unread > 0) };
      case "urgent":
      case "urgent_messages":
        return { type: "urgent_messages", messages: this.urgent };
      case "preferences": {
        const { room = "", muted, favourite } = frame;
        const set = (rooms: string[], on?: boolean) =>
          on === undefined ? rooms : [...rooms.filter((other) => other !== room), ...(on ? [room] : [])];
        this.preferences.muted = set(this.preferences.muted, muted);
        this.preferences.favourites = set(this.preferences.favourites, favourite);
        return { type: "preferences", ...this.preferences };
      }
      case "read_up_to":
      case "add_member":
      case "mark_read":
      case "mark_unread":
        return { type: "done" };
      default:
        return undefined;
    }
  }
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
