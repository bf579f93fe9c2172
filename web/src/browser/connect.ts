/** Opens the web app's connections at a bridge that answers, and passes bridges that have given no session. */
import type { Effect } from "../machine/model/actionTypes";
import { onFallbackToPolling, startDeadline, suspendDeadline } from "../machine/session/connection";
import * as check from "../protocol/checks";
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
import { openWithFallback, type FallbackEvents, type LastSocket } from "../transport/fallback";
import { PollingConnection } from "../transport/polling";
import type { Chat } from "./runtime";
import { loadObject, saveValue } from "./storage";

/** Saved from a WebSocket that hangs until one works, so that the next visit on such a network polls early. */
const SOCKET_HUNG = "socket-hung";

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
    opened() {
      if (state.connection.transport === "ws") saveValue(SOCKET_HUNG, null);
      events.opened();
    },
    reached: () => run(startDeadline),
    hung: () => saveValue(SOCKET_HUNG, "true"),
    fellBack: () => run(onFallbackToPolling),
    frame(frame) {
      if (frame.type === "session") {
        hasSession = true;
        forgetSuspects();
      }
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
        ? openWithFallback(bridge, watched, lastSocket(state.connection.socketWorked))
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

function lastSocket(hasWorkedInTab: boolean): LastSocket {
  if (hasWorkedInTab) return "worked";
  return loadObject<boolean>(SOCKET_HUNG, check.boolean) === true ? "hung" : "unknown";
}

export function forgetSuspects(): void {
  suspects = [];
}

function suspect(bridge: Bridge): void {
  suspects = [...suspects.filter((other) => other !== bridge), bridge];
}
