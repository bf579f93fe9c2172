/** The state of the connection to the server, and the requests that wait for an answer on it. */
import type { Fitness } from "../../protocol/fitness";
import type { RoomInfo, ServerFrame } from "../../protocol/frames";
import type { CodeQuestion } from "./codeQuestion";
import type { UpdateContext } from "./updateContext";

export type Transport = "ws" | "poll";

/** The connection state that the user sees. */
export type ConnectionState = "online" | "polling" | "cut_off" | "not_saving" | "connecting" | "offline";

/**
 * `idle`: there is no connection, because nobody is signed in. `opening`: the web app is opening a connection.
 * `signing_in`: the connection is open, but the server has not accepted the user yet. `up`: the user is signed in.
 * `waiting`: there is no connection, and the web app waits before it tries again. `ended`: the server forbids the web
 * app to reconnect.
 */
export type ConnectionPhase = "idle" | "opening" | "signing_in" | "up" | "waiting" | "ended";

/** Why the server at the chat's address gives no session, although it has not revoked the token. */
export type Obstacle =
  | { kind: "other_chat" | "unknown_account" }
  | { kind: "not_ready" | "too_old"; message: string }
  | { kind: "error_page"; status: number };

export interface Connection {
  phase: ConnectionPhase;
  /** A connection that begins with `ws` changes to `poll` before it opens, if the network blocks WebSockets. */
  transport: Transport;
  /**
   * The serial number of the current connection. Each connection event carries its connection's number, so that the
   * web app can ignore late events from an older connection.
   */
  serial: number;
  /**
   * How many times the connection was lost or could not be opened since the last successful sign-in. The delay before
   * the next attempt grows with this number.
   */
  tries: number;
  /** Whether a WebSocket has received anything since the web app was loaded. Then a silent one gets more time. */
  socketWorked: boolean;
  /** Whether the server has said that it stops, so that all its browsers lose their connections together. */
  isServerStopping: boolean;
  /** Whether the web app's URL forces polling over plain HTTP instead of a WebSocket. */
  pollOnly: boolean;
  node: string;
  /**
   * Whether this connection has received any data. A connection that opens but closes again without any data counts as
   * a failed attempt.
   */
  hasReceived: boolean;
  /** The fitness that the bridge has last reported on this connection. */
  fitness: Fitness | null;
  /**
   * The search for a fitter bridge. `dueAt` is the time of the next look in milliseconds, and infinite during a look.
   * `misses` counts the looks that found nothing, and `candidate` is the bridge that the last look found.
   */
  search: { dueAt: number; misses: number; candidate: string | null } | null;
  /** The bridges to which the web app has moved since it last had a session at a fit one. */
  moves: { bridge: string; count: number; avoidUntil: number }[];
  /** Whether the web bridge responds, but reaches no chat node. */
  hasNoNode: boolean;
  /** When the web app last checked whether a chat node responds again, in milliseconds. */
  nodeCheckedAt: number;
  /**
   * Times in milliseconds. `receivedAt`: when data last arrived. `pingSentAt`: when the web app sent a ping that is
   * still unanswered. `deadline`: when the web app drops the connection if no data has arrived by then.
   */
  receivedAt: number;
  pingSentAt: number | null;
  deadline: number | null;
  /**
   * While the web app polls, it regularly tests whether a WebSocket works. This is the time of the last test, in
   * milliseconds.
   */
  socketProbedAt: number;
  /** When to make the next attempt in the phase `waiting`, in milliseconds. */
  retryAt: number;
  /**
   * How far the browser's clock is ahead of the server's, in milliseconds. The web app needs this to compare the times
   * of messages with the browser's time.
   */
  clockAhead: number;
  /**
   * Whether the browser reports a network. Without a network, the web app tells the user at once that it is offline.
   */
  hasNetwork: boolean;
  /** Whether the connection is secure against eavesdropping. The web app sends passwords only if it is. */
  isSecure: boolean;
  /** Whether the chat is closed: people can sign in only with a password or an invitation, and not with just a name. */
  isChatClosed: boolean;
  /** The obstacle that the last attempt has met. */
  obstacle: Obstacle | null;
  /** In the phase `ended`: the reason why the web app must not reconnect. */
  endReason: string;
  /** The work that waits until the connection is free, in the order in which it runs. */
  background: Set<(context: UpdateContext) => void>;
  /** The log of the node from which the loaded messages have their edits and reactions. */
  origin: string | null;
}

export function initialConnection(): Connection {
  return {
    phase: "idle",
    transport: "ws",
    serial: 0,
    tries: 0,
    socketWorked: false,
    pollOnly: false,
    node: "",
    hasReceived: false,
    fitness: null,
    search: null,
    moves: [],
    hasNoNode: false,
    isServerStopping: false,
    nodeCheckedAt: 0,
    receivedAt: 0,
    pingSentAt: null,
    deadline: null,
    socketProbedAt: 0,
    retryAt: 0,
    clockAhead: 0,
    hasNetwork: true,
    isSecure: false,
    isChatClosed: false,
    obstacle: null,
    endReason: "",
    background: new Set(),
    origin: null,
  };
}

/**
 * A request that waits for its response. Most requests time out `RESPONSE_TIMEOUT_MS` after `waitsSince`, which is the
 * time of sending in milliseconds, or that of the last progress of the responses ahead of it.
 */
export type PendingRequest = { waitsSince: number } &
  /**
   * `token` is the token that the web app sent in this request. It can differ from `state.token`, which another tab may
   * have replaced since. `asked` is the question for a code, which arrives just before the refusal.
   */
  (
    | { kind: "session"; token: string | null; asked?: CodeQuestion }
    | { kind: "join"; room: string; resumed: boolean }
    | {
        kind: "history";
        room: string;
        mode: "older" | "newer" | "newest" | "missed" | "refresh";
        /**
         * The timestamp at which the requested range starts or ends. For `older`: that of the first loaded message. For
         * `newer`: that of the last loaded message. In both cases, the web app ignores the response if it has dropped
         * that message in the meantime. For `refresh`: the web app requests the messages before this timestamp.
         */
        boundaryTs: number;
      }
    /** A request for the message that the user jumps to, and the messages before it. */
    | { kind: "around"; room: string; id: string; isQuiet: boolean }
    | { kind: "outbox_entry"; nonce: string }
    /** A page of the list of rooms. `soFar` has the rooms of the earlier pages. */
    | { kind: "rooms"; soFar: RoomInfo[] }
    | { kind: "node_check" }
    /** A request from a lazily loaded module, such as a dialog. `onAnswer` gets null if no answer comes. */
    | { kind: "callback"; onAnswer: (answer: ServerFrame | null, context: UpdateContext) => void }
    | { kind: "other" }
  );
