/**
 * The complete state of the web app. It is plain data, except for the callbacks of some pending requests and toasts.
 * The views read the state; only the function `update` changes it.
 */
import type { FormValues, ListName as AdminList } from "../../protocol/generated";
import type { ClientFrame, Frame, Limits, RoomInfo, WireMessage } from "../../protocol/frames";
import { DEFAULT_LIMITS } from "../../protocol/limits";
import type { Attachment } from "../../text/fileLinks";
import type { Person, TeamInfo } from "../../protocol/generated";
import type { Handler } from "./actionTypes";
import { initialAlerts, type Alerts, type NotifySetting } from "./alertState";
import { initialAttention, type AttentionState } from "./attention";
import type { CodeQuestion } from "./codeQuestion";
import { initialConnection, type Connection, type PendingRequest } from "./connection";
import { Directory } from "./directory";
import { ChangePosition } from "./listChanges";
import { noLostMessages } from "./lostMessages";
import { type Offline, OfflineCopy } from "./offlineCopy";
import type { OutboxEntry, UnreplicatedMessage } from "./outboxEntry";
import {
  isConversation,
  isGroup,
  mentionCount,
  newRoom,
  signedName,
  titleOf,
  type Room,
  type TypedCommand,
} from "./room";
import { initialRoomStates, type RoomStates } from "./roomStates";
import { noneOnDemand, type OnDemand } from "./onDemand";

export type { NotifySetting } from "./alertState";
export type * from "./connection";
export * from "./room";
export type { OutboxEntry };

export interface SignInForm {
  /** The text in the name field. */
  name: string;
  /** The name of the member whose password the form asks for; null while the form asks only for a name. */
  member: string | null;
  /** Why the form asks for the password. */
  notice: string | null;
  /** Set while the form asks for the code of two-factor authentication. */
  question: CodeQuestion | null;
  busy: boolean;
  problem: string | null;
  suggestion: string | null;
}

export interface CurrentUser {
  name: string;
  uid: string;
  /** The member's previous name, while it is still reserved for them. Others may use it to mention the member. */
  former?: string | undefined;
}

/**
 * The lists that the browser keeps for the next visit. `muted`: muted rooms. `ignored`: ignored people, in the forms
 * that `attention/ignoring.ts` describes. `keywords`: words that count as mentions. `unsent`: unsent texts for rooms to
 * which the user has lost access, each as `"<room> <text>"`. `owner`: the uid and the name of the user who has muted
 * and ignored. `changes`: changes of `muted` and `favourites` that no node has stored, each as `"<list> on|off <room>"`.
 * `moved`: the uid of the user whose muted rooms have become such changes. `held`: the current room, while it is marked
 * as unread. `sidebar`: the folded sections of the list of rooms, `unread` if it shows only unread rooms,
 * and `people` if the column of people is closed.
 * `unreplicated`: the ids of the user's messages that only a cut-off server has.
 */
export const LIST_NAMES = [
  "muted",
  "favourites",
  "changes",
  "moved",
  "ignored",
  "keywords",
  "unsent",
  "owner",
  "held",
  "sidebar",
  "unreplicated",
] as const;
export type ListName = (typeof LIST_NAMES)[number];
export type Lists = Record<ListName, string[]>;

export function emptyLists(): Lists {
  return Object.fromEntries(LIST_NAMES.map((name) => [name, [] as string[]])) as Lists;
}

export type Theme = "system" | "light" | "dark";

export interface Toast {
  id: number;
  text: string;
  tone: "info" | "warn";
  /** When the toast disappears, in milliseconds. */
  until: number;
  /** Takes back what the toast reports. */
  undo?: Handler<[]>;
}

/** The panel or dialog over the chat or beside it; at most one is open. */
export type Overlay =
  | { kind: "none" }
  | { kind: "switcher" }
  | { kind: "keys" }
  /** The panel searches for `query` at once. */
  | { kind: "search"; query?: string }
  /** A person's card. */
  | { kind: "person"; name: string; uid: string }
  /** Sets the user's profile picture. */
  | { kind: "picture"; back?: Overlay }
  /** Lists the groups, such as `@oncall`, or shows the group with this name. */
  | { kind: "groups"; name?: string }
  | { kind: "shifts" }
  | { kind: "pages"; filter?: string }
  /** The node's form for this action on one page. */
  | { kind: "page_form"; id: string; action: "snooze_page" | "hand_over_page" }
  /** Lists the messages that a restore from a backup has lost. */
  | { kind: "lost" }
  /** Asks when to remind the user of a message. */
  | { kind: "remind"; id: string }
  /** Asks where to forward a message. `to` is what the user has typed already. */
  | { kind: "forward"; id: string; to: string }
  | { kind: "settings" }
  | { kind: "account" }
  | { kind: "own_apps" }
  | { kind: "notifications" }
  /** Lists the slash commands, or those with the words of `query`. */
  | { kind: "commands"; query?: string }
  /** Joins a room by its name, or creates it. */
  | { kind: "join_room" }
  /** Opens the conversation with the chosen people. `names` are preselected. */
  | { kind: "conversation"; names: string[] }
  /** Brings people into an open room. */
  | { kind: "add_people"; room: string }
  /** Asks for a new password. */
  | { kind: "password"; back?: Overlay }
  /** Says what the user loses by signing out. */
  | { kind: "sign_out" }
  /** Lets the user take another name. */
  | { kind: "name"; back?: Overlay }
  /** The Administration view. `row` is the id of the row whose details are open. */
  | { kind: "admin"; list: AdminList; filter?: string; row?: string }
  /** Makes the change of a slash command, after the node's question. */
  | {
      kind: "change";
      title: string;
      change: FormValues;
      isConfirmed?: true;
      command?: TypedCommand | undefined;
    }
  /** Lets a moderator mute a member of their private room. */
  | { kind: "mute"; person: CurrentUser; room: string }
  /** Shows a moderator the audit log of their private room. */
  | { kind: "audit"; room: string }
  /**
   * Creates a private room. `name` and `people` prefill the form, with the user's input or the web app's suggestions.
   * `draft` is the initial text in the new room's composer.
   */
  | { kind: "create_room"; name: string; people: string[]; draft?: string }
  /**
   * Lists the members of a private room. `action` is what the user has already chosen to do, and `problem` says why an
   * earlier attempt has failed.
   */
  | { kind: "members"; room: string; action?: MemberAction; problem?: string }
  /** Makes a public room private. `names` are the people who stay; by default, everybody now in the room stays. */
  | { kind: "close_room"; room: string; names?: string[] }
  /** Lists the devices on which the user is signed in. */
  | { kind: "devices" }
  /** Takes a new password, and ends all that acts as the user, except this device. */
  | { kind: "secure_account" }
  /** Shows the user's two-factor authentication. `turn` is what the user has already chosen to do. */
  | { kind: "second_factor"; turn?: "on" | "off" }
  /** Shows a code with which the user can sign in on another device. */
  | { kind: "device"; back?: Overlay }
  /** Welcomes a new owner, who sets the team's name, rooms and invitation. */
  | { kind: "team" }
  | { kind: "rename_room"; room: string }
  | { kind: "archived_rooms" }

  /** Asks the user whether to switch back to the guest account that they previously used in this browser. */
  | { kind: "former_user" }
  /** A question or a failure at the end of a single sign-on. `browser/signOn.ts` knows which. */
  | { kind: "sign_on" }
  /**
   * Signs the user in with a code or an invitation. `code` comes from a link, or is empty if the user still has to type
   * it.
   */
  | { kind: "code"; code: string }
  /** Shows the image at `path` in full size, and leads to the other `images`. */
  | { kind: "image"; path: string; images: Attachment[]; back: Overlay }
  /** The emoji picker: for a reaction to `message`, or for the draft if `message` is null. */
  | { kind: "emoji"; message: string | null; inThread?: boolean; query?: string };

/** The panel beside the room. It stays open under dialogs. */
export type Panel = "none" | "thread" | "pins" | "mentions" | "files" | "threads" | "saved";

/** The web app's requests for the counts of unread messages. */
export interface Counts {
  /** Whether a node has counted, or refused to, since the user signed in. Much of the start waits for that. */
  hasAnswer: boolean;
  /** The rooms for which the web app has to ask again; `ALL_ROOMS` stands for all. */
  stale: string[];
  isAsking: boolean;
  /** Whether the connection's first counts are still to come. They say where the current room opens. */
  awaitsFirst: boolean;
  /** The rooms that were loaded when the web app reconnected; null once it has counted all rooms. */
  loadedAtReconnect: string[] | null;
  /** The earliest time of the next request, in milliseconds. */
  notBefore: number;
  /** The id of the first request after the user last joined or left a room. Earlier answers do not know of that. */
  membershipsFrom: number;
  /** New private rooms. They are not listed until the counts tell whether they are conversations, and with whom. */
  unnamed: string[];
}

export const ALL_ROOMS = "*";

/** A change to the membership of a private room. `names` are the people to add or remove. */
export type MemberAction = { kind: "add"; names: string[] } | { kind: "leave" };

export interface SearchState {
  /**
   * `query` is what the user typed. `serverQuery` is the same query, but with its dates converted to the numbers that
   * the server expects.
   */
  query: string;
  serverQuery: string;
  /** The room to search; null means all rooms. */
  room: string | null;
  /** The number of the current search. The web app ignores responses to requests of an older search. */
  serial: number;
  phase: "idle" | "loading" | "done";
  /** The messages that the search has found, newest first. */
  results: WireMessage[];
  more: boolean;
  /** Whether results may be missing, because the server has not indexed all messages yet. */
  partial: boolean;
  /** The node's remarks on exclusions and authors. */
  notes: string[];
  problem: string | null;
}

export interface State {
  /** The id of this tab. */
  tab: string;
  /** The tab that the user used last, if known. Only this tab plays sounds and shows notifications. */
  activeTab: string | null;
  /**
   * When this tab last checked which tabs are open, in milliseconds. It checks regularly, so that it can send the
   * messages that closed tabs have left in the outbox.
   */
  tabsCheckedAt: number;
  /** The current user; kept during connection losses and reloads. */
  me: CurrentUser | null;
  /** The user's name, and the token with which the web app signs the same user in again. The browser saves both. */
  name: string | null;
  token: string | null;
  /** Whether the user has a password. */
  isMember: boolean;
  /** The user's rank, such as administrator; undefined until the server has sent it. */
  rank: Frame<"session">["rank"];
  /**
   * Prevents a second warning about the same password reset from another device. Holds the deadline for undoing the
   * reset, in microseconds, that the last warning showed; null if there was no warning.
   */
  undoShown: number | null;
  /** When the user's single sign-on runs out, in microseconds, if that is soon. */
  signOnDue: number | null;
  /**
   * The password that the user has typed. The web app keeps it only until the server has answered, and never saves it.
   */
  password: string | null;
  /** The frame with the code of two-factor authentication that goes with `password`. */
  oneTimeCode: ClientFrame | null;
  /**
   * The uid of the previous user, after the server has signed them out. It stays set while the web app still holds that
   * user's rooms, drafts and unsent messages, which the web app must not show to anybody else.
   */
  formerUid: string | null;
  /** The sign-in that the server does not know, while the user tries another one. The browser's storage still has it. */
  keptSignIn: Pick<State, "me" | "name" | "token"> | null;
  /**
   * Whether the web app must get the user's direct conversations from the server, because this browser has not saved
   * them.
   */
  needsConversations: boolean;
  /** Whether the server has sent its list of rooms since the web app was loaded. */
  hasRoomList: boolean;
  signInForm: SignInForm;
  /** The team's name, ready to be shown. It outlasts a sign-out. */
  teamName: string | null;
  /** The details of the team that the user may see. The flags are absent until the node has answered. */
  team: Omit<TeamInfo, "name">;
  connection: Connection;
  limits: Limits;
  rooms: Room[];
  roomStates: RoomStates;
  current: string;
  /** Whether the current room is only the default, because neither the address nor an earlier visit has named one. */
  isRoomUnchosen: boolean;
  counts: Counts;
  attention: AttentionState;
  directory: Directory;
  /** When the web app last asked for the directory, in milliseconds. */
  directoryRequestedAt: number;
  onDemand: OnDemand;
  /** The number of `session` frames so far. After each, the views load again what they have asked the node. */
  sessionCount: number;
  /** The number of mentions that the user saw arrive. They change no count, but the list of mentions. */
  notificationCount: number;
  /** How often the user has lost access to rooms. The previews of links then ask for their messages again. */
  lossCount: number;
  /** The end of the stream of changes that the open lists of messages follow. */
  listChanges: ChangePosition;
  /** The message of a link that the web app opens as soon as the user is signed in. */
  linkedMessage: string | null;
  panel: Panel;
  /** The list from which the user has opened the thread. It returns when they close that. */
  panelBelow: Exclude<Panel, "thread">;
  /** The thread in the panel, with its own messages and draft. It belongs to the current room. */
  thread: Room | null;
  /** Whether a panel hides the room's messages, as on a phone. */
  isRoomCovered: boolean;
  /** Whether rooms show replies only in their threads. */
  foldsReplies: boolean;
  /** `convert` replaces names such as `:tada:` in a text. It is null until its table is loaded. */
  emojiNames: { convert: ((text: string) => string) | null; isLoading: boolean; hasFailed: boolean };
  offline: Offline;
  /** The messages to which shown links lead, by id. `message` is null until the node has sent it, or if it is gone. */
  linked: Record<string, { message: WireMessage | null; askedAt: number }>;
  /** Saved drafts by room, so that a reopened room gets its draft back. */
  drafts: Map<string, string>;
  /** Rooms on the server that this user has not joined. */
  otherRooms: { name: string; topic: string; total: number }[];
  /** The names of the user's conversations of three or more. The list of rooms has them like private rooms. */
  groups: string[];
  /** The direct conversations in the last list of rooms whose partners have lost their names. */
  formerConversations: RoomInfo[];
  /** The uids of the conversation partners whose loss of their name the web app has already reported to the user. */
  reportedPartners: string[];
  roomsRequestedAt: number;
  /** When to ask for the list of rooms, in milliseconds; null while the list is current. */
  roomsDueAt: number | null;
  outbox: OutboxEntry[];
  unreplicated: UnreplicatedMessage[];
  pendingRequests: Record<string, PendingRequest>;
  nextRequestId: number;
  nextId: number;
  theme: Theme;
  sound: boolean;
  notify: NotifySetting;
  alerts: Alerts;
  /** The web app's address, to which notifications lead. */
  webUrl: string;
  lists: Lists;
  /** Whether this tab is visible, as opposed to being in the background. */
  visible: boolean;
  /** Whether this is a phone or a tablet, which freezes a tab soon after hiding it. */
  isPhone: boolean;
  /** Whether this tab's window has the keyboard focus. */
  focused: boolean;
  /** Whether this tab has had any input within `UNATTENDED_MS`. */
  attended: boolean;
  /**
   * When the state was last updated, in milliseconds. After a long gap, the web app assumes that the machine has slept.
   */
  updatedAt: number;
  /**
   * The start and end, in milliseconds, of the user's last absence: the tab was not watched, or the computer was
   * asleep. Messages written during the absence are new to the user, even if they arrive after the user's return.
   */
  absence: { from: number; until: number };
  drawer: "none" | "rooms" | "people";
  overlay: Overlay;
  search: SearchState;
  /** Grows with each jump to a message or a thread, which is a step for the Back button. */
  jumpCount: number;
  toasts: Toast[];
  /** The text for screen readers to announce: the newest message that is in the open room, or that notifies. */
  announcement: string;
  /** When `announcement` was set, in milliseconds. */
  announcedAt: number;
}

/** The state that the browser saved during the last visit. */
export interface SavedState {
  name: string | null;
  uid: string | null;
  token: string | null;
  /** The name of this browser's last user, if that user has a password. */
  member: string | null;
  teamName: string | null;
  rooms: string[];
  current: string | null;
  theme: Theme;
  sound: boolean;
  foldsReplies: boolean;
  storesCopy: boolean;
  activeTab: string | null;
  notify: NotifySetting;
  lists: Lists;
  outbox: OutboxEntry[];
  drafts: Map<string, string>;
}

export function initialState(): State {
  return {
    tab: "",
    activeTab: null,
    tabsCheckedAt: 0,
    me: null,
    name: null,
    token: null,
    isMember: false,
    rank: undefined,
    undoShown: null,
    signOnDue: null,
    password: null,
    oneTimeCode: null,
    formerUid: null,
    keptSignIn: null,
    needsConversations: false,
    hasRoomList: false,
    signInForm: newSignInForm(""),
    teamName: null,
    team: { rooms: [] },
    connection: initialConnection(),
    limits: DEFAULT_LIMITS,
    rooms: [],
    roomStates: initialRoomStates(),
    current: "",
    isRoomUnchosen: false,
    attention: initialAttention(),
    counts: {
      hasAnswer: false,
      stale: [],
      isAsking: false,
      awaitsFirst: false,
      loadedAtReconnect: null,
      notBefore: 0,
      membershipsFrom: 0,
      unnamed: [],
    },
    directory: Directory.empty(),
    directoryRequestedAt: 0,
    onDemand: noneOnDemand(),
    sessionCount: 0,
    notificationCount: 0,
    lossCount: 0,
    listChanges: new ChangePosition(),
    linkedMessage: null,
    panel: "none",
    panelBelow: "none",
    thread: null,
    isRoomCovered: false,
    foldsReplies: true,
    emojiNames: { convert: null, isLoading: false, hasFailed: false },
    offline: {
      copy: new OfflineCopy(null),
      lost: noLostMessages(),
      isWanted: true,
      isAllowed: false,
      hasFailed: false,
      isEvictable: false,
      isShown: false,
      contactAt: 0,
    },
    linked: {},
    drafts: new Map(),
    otherRooms: [],
    groups: [],
    formerConversations: [],
    reportedPartners: [],
    roomsRequestedAt: 0,
    roomsDueAt: null,
    outbox: [],
    unreplicated: [],
    pendingRequests: {},
    nextRequestId: 1,
    nextId: 1,
    theme: "system",
    sound: false,
    notify: "unavailable",
    alerts: initialAlerts(),
    webUrl: "",
    lists: emptyLists(),
    visible: true,
    isPhone: false,
    focused: true,
    attended: true,
    updatedAt: 0,
    absence: { from: 0, until: 0 },
    drawer: "none",
    overlay: { kind: "none" },
    search: {
      query: "",
      serverQuery: "",
      room: null,
      serial: 0,
      phase: "idle",
      results: [],
      more: false,
      partial: false,
      notes: [],
      problem: null,
    },
    jumpCount: 0,
    toasts: [],
    announcement: "",
    announcedAt: 0,
  };
}

export function newSignInForm(name: string): SignInForm {
  return { name, member: null, notice: null, question: null, busy: false, problem: null, suggestion: null };
}

/**
 * Returns whether the user is looking at this tab. A visible window without the focus may be on a second screen or
 * behind another window, and one without input may have been left open. Their messages are not marked as read.
 */
export function isWatched({ visible, focused, attended }: State): boolean {
  return visible && focused && attended;
}

export function hasNode({ connection }: State): boolean {
  return connection.phase === "up" && !connection.hasNoNode;
}

/** Conversations show replies inline. */
export function foldsRepliesIn(state: State, room: Room): boolean {
  return state.foldsReplies && room.threadId === null && !isConversation(room);
}

/** Returns the present time by the node's clock, in microseconds. */
export function nodeTime({ updatedAt, connection }: State): number {
  return (updatedAt - connection.clockAhead) * 1000;
}

/** Returns whether the user sees only the rooms to which they were added. */
export function isExternal({ directory, me }: State): boolean {
  return directory.isExternal(me?.uid);
}

export function presenceText(state: State, person?: Person): Person["presence"] | "do not disturb" {
  return person?.dnd_until && person.dnd_until > nodeTime(state)
    ? "do not disturb"
    : (person?.presence ?? "offline");
}

/** Returns whether this tab plays sounds and shows notifications: of several tabs, only the last used one does. */
export function isActiveTab(state: State): boolean {
  return state.activeTab === null || state.activeTab === state.tab;
}

/**
 * Returns the names by which others can mention the user: the current name, and the previous name while it is still
 * reserved.
 */
export function ownNames({ me }: State): string[] {
  return me ? [me.name, me.former ?? ""].filter((name) => name !== "") : [];
}

/** Where each room was last seen in the list. Without it, thousands of rows would each search all rooms. */
const positions = new Map<string, number>();

export function findRoom({ rooms }: State, name: string): Room | undefined {
  const likely = rooms[positions.get(name) ?? 0];
  if (likely?.name === name) return likely;
  if (!rooms.some((room) => room.name === name)) return undefined;
  positions.clear();
  rooms.forEach((room, at) => positions.set(room.name, at));
  return rooms[positions.get(name) ?? rooms.length];
}

/** Returns the room of that name, and adds it if it is missing. */
export function findOrAddRoom(state: State, name: string): Room {
  const found = findRoom(state, name);
  if (found) return found;
  state.rooms.push(newRoom(name, state.drafts.get(name)));
  state.otherRooms = state.otherRooms.filter((other) => other.name !== name);
  return state.rooms[state.rooms.length - 1] as Room;
}

export function currentRoom(state: State): Room | undefined {
  return findRoom(state, state.current);
}

/** Returns what a composer writes to: the open thread, or the current room. */
export function composerRoom(state: State, inThread: boolean): Room | undefined {
  return inThread ? (state.thread ?? undefined) : currentRoom(state);
}

/** Returns a room as a sentence names it: `#ops`, `&leads`, `@bob`, or the people of a larger conversation. */
export function placeName(state: State, name: string): string {
  const room = findRoom(state, name);
  return room && isGroup(room) ? titleOf(room) : signedName(name);
}

/** Returns a room's unread count; for a muted room, the number of its unread mentions. */
export function unreadCount(state: State, room: Room): number {
  return state.lists.muted.includes(room.name) ? mentionCount(room) : room.unread;
}

/** Notes that the web app has to ask the node for the counts of a room again, or for those of `ALL_ROOMS`. */
export function recount({ counts }: State, room: string): void {
  if (!counts.stale.includes(room)) counts.stale.push(room);
}

export function closePanel(state: State): void {
  state.panel = "none";
  state.panelBelow = "none";
  state.thread = null;
}
