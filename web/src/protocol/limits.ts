/**
 * The web app's limits, timeouts and intervals. `DEFAULT_LIMITS` apply until the `connect` frame brings the server's.
 */
import type { Limits } from "./frames";

export const DEFAULT_LIMITS: Limits = { line: 65536, text: 4000, name: 32, room: 48, history: 200 };

/**
 * Messages to request when a room is opened: about one screenful. The web app requests older ones right afterwards. A
 * larger first response would delay the first render, because browsers process a response in kilobyte chunks and do
 * other work in between.
 */
export const INITIAL_MESSAGES = 20;

/** Messages to request at a time when the reader scrolls. */
export const PAGE_MESSAGES = 200;

/** Search results to request at a time. */
export const SEARCH_RESULTS = 20;

/** Missed events to request at a time after a connection loss. */
export const CATCH_UP_EVENTS = 200;

/**
 * Maximum random delay before the web app reloads its messages, after its session has moved to another chat node. The
 * reload is needed because the new node may have different reactions; the delay spreads the browsers' requests.
 */
export const REFRESH_WITHIN_MS = 2000;

/**
 * Maximum number of requests for missed events after a connection loss. If events are still missing after that, the
 * web app skips them and loads the room's newest messages, which matter more.
 */
export const CATCH_UP_PAGES_MAX = 5;

/**
 * Maximum number of messages and notices to keep per room while the reader is at the bottom. Beyond that, the oldest
 * are dropped; scrolling loads them again.
 */
export const WINDOW_ITEMS_MAX = 600;

/**
 * How many messages and notices remain after the oldest are dropped. This is well below `WINDOW_ITEMS_MAX`, so that the
 * web app does not have to drop items again for every new message.
 */
export const WINDOW_ITEMS_KEPT = 450;

/**
 * Maximum number of messages and notices to keep while the reader scrolls back; each takes about half a kilobyte of
 * memory. Beyond that, the web app drops the ones furthest from the reader, until `SCROLLBACK_ITEMS_KEPT` are left.
 * Hardly anybody scrolls that far in a day, and more rows would approach the maximum height that browsers can lay out.
 */
export const SCROLLBACK_ITEMS_MAX = 120_000;
export const SCROLLBACK_ITEMS_KEPT = 100_000;

/** How many new messages to keep below a reader who has scrolled up. Scrolling down loads the others. */
export const BELOW_ITEMS_MAX = 500;

/**
 * Maximum number of live events to buffer while a request for messages is pending. The web app applies them again after
 * the response.
 */
export const DEFERRED_MAX = 2000;

/**
 * If no data has arrived for `PING_AFTER_MS`, the web app sends a ping and waits `PONG_WAIT_MS` for the answer. So the
 * web app replaces a dead connection within ten seconds. After `keep_alive`, the bridge is never silent for so long.
 */
export const PING_AFTER_MS = 3000;
export const PONG_WAIT_MS = 3000;
/** How long to wait for the answer to a ping after the machine slept or the network changed. */
export const QUICK_PONG_WAIT_MS = 2000;

/**
 * The web bridge (the web server) answers even when it reaches no chat node. So while a visible tab shows that no node
 * answers, it regularly requests something that only a node can answer.
 */
export const NODE_CHECK_EVERY_MS = 5000;

/** The time that a connection may take to open. */
export const CONNECT_TIMEOUT_MS = 6000;

export const BACKOFF_MS_MIN = 100;
export const BACKOFF_MS_MAX = 5000;

/**
 * A restart or a notice reaches all browsers at the same moment. They spread over `SPREAD_MS` what the user waits for,
 * and over `LONG_SPREAD_MS` what nobody waits for.
 */
export const SPREAD_MS = 3000;
export const LONG_SPREAD_MS = 10_000;

/**
 * How often the web app tries to open a WebSocket while polling. The first attempt comes sooner, because a single
 * WebSocket may have failed by chance, for example while the server was starting.
 */
export const SOCKET_PROBE_EVERY_MS = 30_000;
export const SOCKET_PROBE_FIRST_MS = 2000;

/**
 * The time to wait for a response. After that, the web app sends a request again if it still needs the answer, and
 * otherwise forgets it.
 */
export const RESPONSE_TIMEOUT_MS = 8000;

/**
 * The time to wait for a sign-in, which a node that has just started holds back for up to 20 seconds, and for a count
 * and the requests behind it. Asking a busy node again would only lengthen its queue.
 */
export const SIGN_IN_TIMEOUT_MS = 25_000;
export const COUNT_TIMEOUT_MS = 30_000;

/** The minimum time between two typing notifications, and how long the web app shows somebody as typing after one. */
export const TYPING_EVERY_MS = 3000;
export const TYPING_TIMEOUT_MS = 6000;

/**
 * The minimum time between two read markers. With a read marker, the web app tells the server what the user has read.
 */
export const READ_MARKER_EVERY_MS = 1000;

/** The maximum age of the list of rooms while the user types something that depends on it. */
export const ROOMS_STALE_MS = 20_000;
/** The maximum age of the list of rooms when the user opens it; an older list is requested again. */
export const ROOMS_FRESH_MS = 1000;

/**
 * Consecutive messages by one author share one header (name and time) if their timestamps fall into the same fixed
 * interval of this length.
 */
export const MESSAGE_GROUP_US = 5 * 60 * 1_000_000;

/** How long a toast stays on the screen. */
export const TOAST_MS = 6000;

/** Counts of unread messages stop here, as the node's do. */
export const UNREAD_MAX = 1000;

/** With more rooms to count again than this, the web app asks for all rooms in one request. */
export const RECOUNTED_ROOMS_MAX = 12;

/** With more rooms than this, the web app loads their messages only when it shows them. */
export const PRELOADED_ROOMS_MAX = 25;

/** A node lets a session be in this many rooms and conversations of three or more. */
export const SESSION_ROOMS_MAX = 200;

/** A summary counts at most this many replies, and names this many of their authors. */
export const SUMMARY_LIMITS = { replies: 1000, people: 5 };

/** The maximum age of the directory when the user opens the switcher. Only rooms tell who comes and goes. */
export const DIRECTORY_FRESH_MS = 60_000;

/** The node's limits for a user's settings, and for the messages in one `threads` request. */
export const KEYWORDS_MAX = 20;
export const KEYWORD_CHARS_MAX = 64;
export const IGNORED_MAX = 200;
export const THREAD_IDS_MAX = 200;

/**
 * While the user looks at the tab, a timer updates the state twice a second. If more than this time passes
 * between two updates, the machine has probably slept.
 */
export const SLEEP_MS = 15_000;

/** After this time without any input, the user has probably left the window open and gone away. */
export const UNATTENDED_MS = 60_000;

/** The maximum number of names in a notice that people have joined or left. */
export const NOTICE_NAMES_MAX = 5;

/**
 * Browsers delay the timers of background tabs. If the reconnect timer is late by more than this, the web app's
 * periodic tick reconnects instead.
 */
export const RETRY_LATE_MS = 1000;

/** How often this tab checks whether a closed tab has left unsent messages, which it then sends. */
export const TAB_CHECK_EVERY_MS = 2000;

/**
 * Normally a message is sent by the tab in which it was written. If the browser cannot tell whether that tab is still
 * open, any tab may send the message once it is this old.
 */
export const OUTBOX_ADOPT_AFTER_MS = 10_000;

/** While the user types in this tab, and for this time afterwards, the draft ignores changes from other tabs. */
export const DRAFT_SYNC_PAUSE_MS = 2000;

/**
 * When a version vector has this many entries, the web app asks for a shorter one. The server accepts twice as many.
 */
export const SINCE_ORIGINS_LONG = 512;
