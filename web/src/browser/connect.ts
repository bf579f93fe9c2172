/** Opens the web app's connections at a bridge that answers, and passes bridges that have given no session. */
import type { Effect } from "../machine/model/actionTypes";
import { startDeadline, suspendDeadline } from "../machine/session/connection";
import {
  findBridge,
  findFitterBridge,
  HOME,
  otherBridges,
  setCurrentBridge,
  type Bridge,
  type FoundBridge,
} from "../transport/bridges";
import type { ConnectionEvents, ServerConnection } from "../transport/connection";
import { PollingConnection } from "../transport/polling";
import { openWebSocket } from "../transport/websocket";
import type { Chat } from "./runtime";

/** A WebSocket that ends after this time without any data has met silence, and no refusal. */
const SILENCE_MS = 3000;

let connected: Bridge = HOME;
/** The bridges that have answered a race since the last session, and yet have failed. The latest is the last. */
let suspects: Bridge[] = [];

export const connectedBridge = (): Bridge => connected;

export function connect(
  { state, run }: Chat,
  { transport, bridge: chosen }: Extract<Effect, { type: "open" }>,
  events: ConnectionEvents,
): ServerConnection {
  let inner: ServerConnection | undefined;
  let isClosed = false;
  let hasSession = false;
  let openedAt = Infinity;
  const onEnd = () => {
    const { phase, hasReceived } = state.connection;
    // Only a failure makes the web app wait.
    if (inner === undefined || phase !== "waiting") return;
    // The network may block WebSockets, so polling gets a try at the same bridge.
    const mayBeBlocked = !hasReceived && Date.now() - openedAt <= SILENCE_MS;
    if (!hasSession && !mayBeBlocked) suspect(connected);
  };
  const watched: ConnectionEvents = {
    ...events,
    frame(frame) {
      if (frame.type === "session") [hasSession, suspects] = [true, []];
      events.frame(frame);
    },
    closed() {
      // A poll session exists in one bridge only, and a shared name may lead each request to another.
      if (transport === "poll") suspect(connected);
      events.closed();
      onEnd();
    },
  };
  const open = (bridge: Bridge) => {
    connected = bridge;
    setCurrentBridge(bridge);
    openedAt = Date.now();
    inner = transport === "ws" ? openWebSocket(bridge, watched) : new PollingConnection(bridge, watched);
  };
  const seek = async () => {
    run(suspendDeadline);
    const bridge = await findBridge(suspects);
    if (isClosed) return;
    if (bridge === null) return events.closed();
    run(startDeadline);
    open(bridge);
  };
  if (chosen !== undefined) {
    suspect(connected);
    open(chosen);
  } else if (otherBridges().length === 0) open(HOME);
  else void seek();
  return {
    send: (frame) => inner?.send(frame),
    close() {
      isClosed = true;
      onEnd();
      inner?.close();
    },
  };
}

export function lookForBridge(
  { state }: Chat,
  { than, only, avoid }: Extract<Effect, { type: "look_for_bridge" }>,
): Promise<FoundBridge | null> {
  // If the web app's own address reports another fitness than the connection, it now leads to another machine, as
  // behind a load balancer.
  const mayLeadElsewhere = connected === HOME && state.connection.fitness === than;
  const isCandidate = (bridge: Bridge) =>
    !avoid.includes(bridge) && (bridge !== connected || mayLeadElsewhere);
  return findFitterBridge(only === null ? [HOME, ...otherBridges()].filter(isCandidate) : [only], than);
}

function suspect(bridge: Bridge): void {
  suspects = [...suspects.filter((other) => other !== bridge), bridge];
}
