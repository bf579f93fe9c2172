/** Opens the page's connections at a bridge that answers, and leaves a bridge that has no node. */
import type { Transport } from "../machine/model/state";
import { reconnect, startDeadline, suspendDeadline } from "../machine/session/connection";
import { findBridge, HOME, otherBridges, setCurrentBridge, type Bridge } from "../transport/bridges";
import type { ConnectionEvents, ServerConnection } from "../transport/connection";
import { PollingConnection } from "../transport/polling";
import { openWebSocket } from "../transport/websocket";
import type { Chat } from "./runtime";

/** A WebSocket that ends after this time without any data has met silence, and no refusal. */
const SILENCE_MS = 3000;
const NO_NODE_CHECK_EVERY_MS = 2000;

let connected: Bridge = HOME;
/** The bridge that has answered the race, and yet has failed the connection. */
let suspect: Bridge | undefined;

export const connectedBridge = (): Bridge => connected;

export function connect(
  { state, run }: Chat,
  transport: Transport,
  events: ConnectionEvents,
): ServerConnection {
  let inner: ServerConnection | undefined;
  let isClosed = false;
  let openedAt = Infinity;
  const open = (bridge: Bridge) => {
    connected = bridge;
    setCurrentBridge(bridge);
    openedAt = Date.now();
    // A poll session exists in one bridge only, and a shared name may lead each request to another.
    const pollEvents = { ...events, closed: () => ((suspect = bridge), events.closed()) };
    inner = transport === "ws" ? openWebSocket(bridge, events) : new PollingConnection(bridge, pollEvents);
  };
  const seek = async () => {
    run(suspendDeadline);
    const bridge = await findBridge(suspect);
    suspect = undefined;
    if (isClosed) return;
    if (bridge === null) return events.closed();
    run(startDeadline);
    open(bridge);
  };
  if (otherBridges().length === 0) open(HOME);
  else void seek();
  return {
    send: (frame) => inner?.send(frame),
    close() {
      isClosed = true;
      if (!state.connection.hasReceived && Date.now() - openedAt > SILENCE_MS) suspect = connected;
      inner?.close();
    },
  };
}

/** Reconnects as soon as another bridge has a node while the connected one has none. Never returns. */
export async function leaveBridgesWithoutNode({ state, run }: Chat): Promise<void> {
  const isStuck = () => state.connection.phase === "up" && state.connection.hasNoNode;
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, NO_NODE_CHECK_EVERY_MS));
    if (otherBridges().length === 0 || !isStuck()) continue;
    const found = await findBridge();
    if (found !== null && found !== connected && isStuck()) run(reconnect);
  }
}
