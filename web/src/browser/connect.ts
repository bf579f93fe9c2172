/** Opens the web app's connections at a bridge that answers, and passes bridges that have given no session. */
import type { Effect } from "../machine/model/actionTypes";
import { onFallbackToPolling, startDeadline, suspendDeadline } from "../machine/session/connection";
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
import { openWithFallback, type FallbackEvents } from "../transport/fallback";
import { PollingConnection } from "../transport/polling";
import type { Chat } from "./runtime";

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
  const onEnd = () => {
    // Only a failure makes the web app wait.
    if (inner !== undefined && state.connection.phase === "waiting" && !hasSession) suspect(connected);
  };
  const watched: FallbackEvents = {
    ...events,
    reached: () => run(startDeadline),
    fellBack: () => run(onFallbackToPolling),
    frame(frame) {
      if (frame.type === "session") [hasSession, suspects] = [true, []];
      events.frame(frame);
    },
    closed() {
      // A poll session exists in one bridge only, and a shared name may lead each request to another.
      if (state.connection.transport === "poll") suspect(connected);
      events.closed();
      onEnd();
    },
  };
  const open = (bridge: Bridge) => {
    connected = bridge;
    setCurrentBridge(bridge);
    inner =
      transport === "ws"
        ? openWithFallback(bridge, watched, state.connection.socketWorked)
        : new PollingConnection(bridge, watched);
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
