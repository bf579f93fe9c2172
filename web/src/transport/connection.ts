/**
 * The interface of a connection to the server. Both transports, WebSocket and polling, implement it and carry the same
 * frames.
 */
import type { ClientFrame, ServerFrame } from "../protocol/frames";

export interface ConnectionEvents {
  opened(): void;
  /**
   * Reports that data has arrived, even an invalid frame, which shows that the connection works. A transport need not
   * call it for data that it passes to `frame`.
   */
  received(): void;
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
