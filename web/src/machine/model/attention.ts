/** The state that decides which messages need the user's attention: threads, groups and urgent messages. */
import type { Group, ThreadState, UncalledWord, UrgentMessage } from "../../protocol/generated";
import { IndexedList } from "./indexedList";

export interface AttentionState {
  /** The followed threads with unread replies. */
  unreadThreads: IndexedList<ThreadState>;
  /** `stale`: the web app has to ask for `unreadThreads` again. `doubtful`: only if the awaited answer has any. */
  threadsAre: "current" | "doubtful" | "stale";
  isAskingThreads: boolean;
  /** Whether the web app has reconnected, and not got `unreadThreads` since. */
  mayHaveMissedReplies: boolean;
  /** The earliest time of the next request for threads, in milliseconds. */
  threadsNotBefore: number;
  /** Grows whenever a followed thread may have changed. */
  threadChanges: number;
  /** The thread in the panel. Its `first_unread` stays as it was when the user opened it. */
  openThread: ThreadState | null;
  /** The ids of the newest replies that have notified the user. */
  replies: string[];
  /** The ids of the newest messages that have alerted the user before their room was joined. */
  mentioned: string[];
  /** The newest messages that have alerted. A thread's state tells only the time of its last reply. */
  alerted: { room: string; ts: number }[];
  groups: Group[];
  /** The unresolved urgent messages, and some resolved ones. */
  urgent: IndexedList<UrgentMessage>;
  /** Where `urgent` comes from. The offline copy stands in until a node has sent any. */
  urgentFrom: "nowhere" | "copy" | "node";
  /** How many acknowledgements the node has taken since the last toast about them. */
  acknowledgedCount: number;
  /** The id of the user's last message that the node has refused to make urgent. */
  notUrgent: string | null;
  /** The user's urgent message in which an edit has named other people. */
  corrected: { id: string; text: string; added: string[] } | null;
  /** The nonce of a corrected message, and the id of the first, which is resolved only when the corrected one pages. */
  replacing: { nonce: string; id: string } | null;
  /** The words of the user's newest messages that have notified nobody. */
  uncalled: { id: string; words: UncalledWord[] }[];
  /** Until the node has sent the preferences, the next three are only defaults. */
  hasPreferences: boolean;
  /** Whether the user's name without `@` counts as a mention within a sentence. */
  bareNames: boolean;
  urgentWhenQuiet: boolean;
  alarmsWhenQuiet: boolean;
  /** When to send the next of `lists.changes`, in milliseconds; null while the node cannot take one. */
  changeDueAt: number | null;
  /** The number of the session in which the node has last sent the keywords and the ignored people. */
  notifySettingsIn: number;
  /** Grows whenever the saved messages change. */
  savedChanges: number;
  /** The ids of the saved messages, as the node last listed them, each with whether it has a reminder. */
  saved: Record<string, boolean>;
  /** The numbers of sessions and of changes when the web app last asked for `saved`. */
  savedVersion: string;
}

/** The web app keeps this many entries of `replies`, `mentioned` and `uncalled`, which is more than a screen shows. */
export const RECENT_NOTIFICATIONS_MAX = 100;

export function initialAttention(): AttentionState {
  return {
    unreadThreads: new IndexedList(),
    threadsAre: "current",
    isAskingThreads: false,
    mayHaveMissedReplies: false,
    threadsNotBefore: 0,
    threadChanges: 0,
    openThread: null,
    replies: [],
    mentioned: [],
    alerted: [],
    groups: [],
    urgent: new IndexedList(),
    urgentFrom: "nowhere",
    acknowledgedCount: 0,
    notUrgent: null,
    corrected: null,
    replacing: null,
    uncalled: [],
    hasPreferences: false,
    bareNames: true,
    urgentWhenQuiet: true,
    alarmsWhenQuiet: false,
    changeDueAt: null,
    notifySettingsIn: -1,
    savedChanges: 0,
    saved: {},
    savedVersion: "",
  };
}

/** Notes that messages were read in a room, or in all, which may end the unread marks of threads there. */
export function recountThreads(attention: AttentionState, room?: string): void {
  if (attention.unreadThreads.all.some((thread) => thread.room === (room ?? thread.room)))
    attention.threadsAre = "stale";
  else if (attention.isAskingThreads && attention.threadsAre === "current") attention.threadsAre = "doubtful";
}

/** Drops the texts from rooms that the user may not read any more. */
export function forgetTextsIn(attention: AttentionState, isLost: (room: string) => boolean): void {
  attention.unreadThreads = attention.unreadThreads.filtered(({ room }) => !isLost(room));
  attention.urgent = attention.urgent.filtered(({ room }) => !isLost(room));
}
