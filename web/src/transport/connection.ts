/**
 * The interface of a connection to the server. Both transports, WebSocket and polling, implement it and carry the same
 * frames.
 */
import type { ClientFrame, ServerFrame } from "../protocol/frames";

/** Makes the bridge report its fitness, now and at each change. No other request has the id 0, so a refusal is ignored. */
export const WATCH_FITNESS: ClientFrame = { type: "fitness", re: 0 };

export interface ConnectionEvents {
  opened(): void;
  /**
   * Reports that data has arrived, even an invalid frame, which shows that the connection works. A transport need not
   * call it for data that it passes to `frame`.
   */
  received(): void;
  /** Reports that a part of a large frame has arrived. */
  progressed(): void;
  frame(frame: ServerFrame): void;
  /** Called once, as the last event. */
  closed(): void;
}

export interface ServerConnection {
  /** Drops the frame if the connection is not open. */
  send(frame: ClientFrame): void;
  /** Closes the connection without calling `closed`. */
  close(): void;
}
