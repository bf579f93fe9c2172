/**
 * Decides when the web app opens, checks, closes and retries its connection to the server, and when it leaves polling
 * for a WebSocket. `transport/fallback.ts` decides whether a new connection has to poll.
 *
 * Each connection has a serial number, so that the web app can ignore events of older connections.
 */
import {
  BACKOFF_MS_MAX,
  BACKOFF_MS_MIN,
  NODE_CHECK_EVERY_MS,
  LONG_SPREAD_MS,
  SPREAD_MS,
  QUICK_PONG_WAIT_MS,
  SIGN_IN_TIMEOUT_MS,
  CONNECT_TIMEOUT_MS,
  PONG_WAIT_MS,
  SOCKET_PROBE_EVERY_MS,
  SOCKET_PROBE_FIRST_MS,
  RETRY_LATE_MS,
  PING_AFTER_MS,
} from "../../protocol/limits";
import { hasDiskTrouble, isCutOff } from "../../protocol/fitness";
import type { ServerFrame } from "../../protocol/frames";
import { endSubscription } from "../model/subscriptions";
import { forgetThreads } from "../messages/threadUpdates";
import { hasPendingRequest, type UpdateContext } from "../model/updateContext";
import type { ConnectionState, Connection, State } from "../model/state";
import { flushOutbox } from "../messages/outbox";

export type { ConnectionState } from "../model/state";

/** Returns the connection state to show to the user. */
export function connectionState(connection: Connection): ConnectionState {
  if (connection.phase === "up") {
    if (hasDiskTrouble(connection.fitness)) return "not_saving";
    if (connection.hasNoNode) return "connecting";
    if (isCutOff(connection.fitness)) return "cut_off";
    return connection.transport === "ws" ? "online" : "polling";
  }
  if (connection.phase === "ended" || !connection.hasNetwork || connection.tries >= 2) return "offline";
  return "connecting";
}

/**
 * Returns the milliseconds to wait before reconnecting; `tries` is 0 for the first retry. The delay doubles with each
 * retry, and half of it is random so that clients do not all reconnect at once.
 */
export function backoffMs(tries: number, random: number): number {
  const delayMs = Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN * 2 ** Math.min(tries, 16));
  return Math.round(delayMs / 2 + (delayMs / 2) * random);
}

export function openConnection(context: UpdateContext, bridge?: string): void {
  const connection = context.state.connection;
  connection.serial++;
  connection.phase = "opening";
  connection.hasReceived = false;
  connection.fitness = null;
  connection.search = null;
  connection.hasNoNode = false;
  connection.isServerStopping = false;
  connection.receivedAt = context.now;
  connection.pingSentAt = null;
  startDeadline(context);
  context.addEffect({ type: "open", serial: connection.serial, transport: connection.transport, bridge });
}

export function onFallbackToPolling({ state }: UpdateContext): void {
  state.connection.transport = "poll";
}

export function startDeadline({ state: { connection }, now }: UpdateContext): void {
  connection.deadline = now + CONNECT_TIMEOUT_MS;
}

/** The search for a bridge has a deadline of its own. */
export function suspendDeadline({ state }: UpdateContext): void {
  state.connection.deadline = null;
}

export function onConnectionOpened(context: UpdateContext): void {
  const connection = context.state.connection;
  if (connection.phase !== "opening") return;
  connection.phase = "signing_in";
  connection.receivedAt = context.now;
  startDeadline(context);
  sendSignIn(context);
}

/** Signs in with the saved token or the chosen name, if there is one. */
export function sendSignIn(context: UpdateContext): void {
  const { token, name, password, oneTimeCode } = context.state;
  const request = { kind: "session" as const, token };
  if (token !== null) return context.request({ type: "user_join", token }, request);
  if (name === null) return;
  if (password !== null && oneTimeCode !== null) context.request(oneTimeCode, { kind: "other" });
  context.request({ type: "user_join", name, ...(password !== null ? { password } : {}) }, request);
}

export function onConnectionData(context: UpdateContext): void {
  const connection = context.state.connection;
  connection.hasReceived = true;
  if (connection.transport === "ws") connection.socketWorked = true;
  connection.receivedAt = context.now;
  connection.pingSentAt = null;
  connection.deadline = null;
}

/** Closes the connection and schedules the next attempt, as if the connection had been lost. */
export function dropConnection(context: UpdateContext): void {
  context.addEffect({ type: "close", serial: context.state.connection.serial });
  onConnectionLost(context);
}

/** Closes the connection without scheduling a retry. If `reason` is not empty, the web app shows it to the user. */
export function endConnection(context: UpdateContext, reason: string): void {
  const connection = context.state.connection;
  context.addEffect({ type: "close", serial: connection.serial });
  resetConnection(context);
  connection.serial++;
  connection.phase = reason === "" ? "idle" : "ended";
  connection.endReason = reason;
  flushOutbox(context);
}

export function onConnectionLost(context: UpdateContext): void {
  const { connection, name, token } = context.state;
  if (connection.phase === "idle" || connection.phase === "ended" || connection.phase === "waiting") return;
  const previousPhase = connection.phase;
  // If polling has failed too, the server was down, and WebSockets may work when it is back.
  if (previousPhase !== "up" && !connection.pollOnly) connection.transport = "ws";
  if (!connection.hasReceived && connection.obstacle?.kind !== "error_page") connection.obstacle = null;
  resetConnection(context);
  if (name === null && token === null) {
    connection.phase = "idle";
    context.state.signInForm.busy = false;
    return;
  }
  scheduleReconnect(context, previousPhase === "up" ? 0 : connection.tries);
}

function scheduleReconnect(context: UpdateContext, tries: number): void {
  const connection = context.state.connection;
  const { random } = context.moment;
  const ms = Math.max(backoffMs(tries, random), Math.round(random * returnSpreadMs(context.state, tries)));
  connection.tries = tries + 1;
  connection.phase = "waiting";
  connection.retryAt = context.now + ms;
  context.addEffect({ type: "retry_after", serial: connection.serial, ms });
}

/**
 * Returns the time over which browsers spread their return if the server seems to be down. A single lost connection is
 * replaced at once, and so is that of a tab with unsent messages.
 */
function returnSpreadMs({ connection, sessionCount, outbox, visible }: State, tries: number): number {
  const seemsDown = tries > 0 || connection.isServerStopping;
  if (!seemsDown || sessionCount === 0 || outbox.length > 0) return 0;
  return visible ? SPREAD_MS : LONG_SPREAD_MS;
}

/**
 * Forgets all pending requests, because their responses are lost with the connection. The outbox resends its entries on
 * the next connection.
 */
function resetConnection(context: UpdateContext): void {
  const { state } = context;
  for (const request of Object.values(state.pendingRequests)) {
    if (request.kind === "callback") request.onAnswer(null, context);
  }
  state.pendingRequests = {};
  state.connection.background.clear();
  state.connection.deadline = null;
  state.connection.pingSentAt = null;
  for (const entry of state.outbox) entry.sentAt = null;
  for (const room of state.rooms) {
    room.history.deferred = [];
    endSubscription(room);
    if (room.threads.awaited !== 0) forgetThreads(room);
    room.threads.awaited = 0;
    room.typing = [];
    room.typingSentAt = 0;
    if (room.phase === "loading") room.phase = "none";
  }
}

export function retryNow(context: UpdateContext): void {
  const phase = context.state.connection.phase;
  if (phase === "waiting" || phase === "ended") openConnection(context);
}

/**
 * Checks the connection when the tab becomes visible or the network changes, because the connection may have died
 * unnoticed. A connected tab sends a ping with a short timeout. A tab that is waiting to reconnect skips the wait.
 */
export function checkConnection(context: UpdateContext): void {
  const connection = context.state.connection;
  connection.nodeCheckedAt = 0;
  if (connection.phase === "waiting") openConnection(context);
  else if (
    connection.phase === "up" &&
    connection.transport === "ws" &&
    connection.pingSentAt === null &&
    context.now - connection.receivedAt > 1000
  ) {
    sendPing(context, QUICK_PONG_WAIT_MS);
  }
}

function sendPing(context: UpdateContext, waitMs: number): void {
  const connection = context.state.connection;
  connection.pingSentAt = context.now;
  connection.deadline = context.now + waitMs;
  context.request({ type: "ping" }, { kind: "other" });
}

export function tickConnection(context: UpdateContext): void {
  const connection = context.state.connection;
  if (connection.deadline !== null && context.now >= connection.deadline) return dropConnection(context);
  if (connection.phase === "waiting" && context.now >= connection.retryAt + RETRY_LATE_MS)
    return openConnection(context);
  if (connection.phase !== "up" && connection.phase !== "signing_in") return;
  if (
    hasPendingRequest(
      context.state,
      (request) => request.kind === "session" && context.now - request.waitsSince > SIGN_IN_TIMEOUT_MS,
    )
  )
    return dropConnection(context);
  if (connection.phase === "up" && context.state.visible) checkNode(context);
  if (
    connection.transport === "ws" &&
    connection.pingSentAt === null &&
    context.now - connection.receivedAt >= PING_AFTER_MS
  ) {
    sendPing(
      context,
      context.now - connection.receivedAt > 4 * PING_AFTER_MS ? QUICK_PONG_WAIT_MS : PONG_WAIT_MS,
    );
  }
  if (
    connection.transport === "poll" &&
    !connection.pollOnly &&
    context.now - connection.socketProbedAt > SOCKET_PROBE_EVERY_MS
  ) {
    connection.socketProbedAt = context.now;
    context.addEffect({ type: "probe_socket" });
  }
}

/**
 * While no chat node seems to be reachable, checks whether one is. The check is a `stats` request, which only a node can
 * answer. Otherwise the web app asks nothing, because the web bridge says when it has lost its nodes.
 */
function checkNode(context: UpdateContext): void {
  const { connection } = context.state;
  // After a long silence, probably because the machine slept, the web app cannot know whether a node is reachable. It
  // assumes that none is, until one answers.
  if (context.now - connection.receivedAt > 4 * PING_AFTER_MS) connection.hasNoNode = true;
  if (!connection.hasNoNode || hasPendingRequest(context.state, ({ kind }) => kind === "node_check")) return;
  if (context.now - connection.nodeCheckedAt >= NODE_CHECK_EVERY_MS) {
    connection.nodeCheckedAt = context.now;
    context.request({ type: "stats" }, { kind: "node_check" });
  }
}

/**
 * Handles the server's first frame on a WebSocket that the web app has opened as a probe. The frame proves that
 * WebSockets work, and tells whether the chat is closed to guests.
 */
export function onSocketProbed(context: UpdateContext, greeting: ServerFrame | null): void {
  const { connection, signInForm, isMember, token } = context.state;
  if (greeting?.type === "connect") connection.isChatClosed = greeting.access === "closed";
  // Only the server knows whether plain http has come through an encrypted network.
  if (greeting?.type === "connect" && greeting.secure && !connection.isSecure) {
    connection.isSecure = true;
    if (isMember && token === null) [signInForm.member, signInForm.problem] = [signInForm.name, null];
  }
  connection.socketWorked = true;
  switchToSocket(context);
}

export function probeSocketSoon({ state, now }: UpdateContext): void {
  state.connection.socketProbedAt = now - SOCKET_PROBE_EVERY_MS + SOCKET_PROBE_FIRST_MS;
}

function switchToSocket(context: UpdateContext): void {
  const connection = context.state.connection;
  if (connection.pollOnly || connection.transport !== "poll" || connection.phase !== "up") return;
  // A new connection would lose the answer, for example to a search.
  if (hasPendingRequest(context.state, ({ kind }) => kind === "callback")) return probeSocketSoon(context);
  connection.transport = "ws";
  reconnect(context);
}

/** Replaces the connection with a fresh one at once. */
export function reconnect(context: UpdateContext, bridge?: string): void {
  context.addEffect({ type: "close", serial: context.state.connection.serial });
  resetConnection(context);
  openConnection(context, bridge);
}
