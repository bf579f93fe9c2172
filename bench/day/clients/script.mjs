// @ts-check
// A session that sends only what it is told to, like a script or a webhook.

import { tcp } from "./transports.mjs";

/** @typedef {import("./transports.mjs").Frame} Frame */
/** @typedef {Awaited<ReturnType<typeof open_script>>} Script */

/**
 * Signs in at a node with the fields `claim`. `ask` throws if the node refuses, or closes the connection.
 *
 * @param {string} address
 * @param {Frame} claim
 */
export async function open_script(address, claim) {
  const waiting = new Map();
  let re = 0;
  let is_closed = false;
  let received = 0;
  const connection = tcp(address, {
    bytes: (count) => (received += count),
    frame(frame) {
      waiting.get(frame.re)?.(frame);
      waiting.delete(frame.re);
    },
    closed() {
      is_closed = true;
      for (const answer of waiting.values()) answer(null);
    },
  });
  /** @type {(frame: Frame) => Promise<Frame>} */
  const ask = async (frame) => {
    connection.send({ ...frame, re: ++re });
    const answer = is_closed ? null : await new Promise((resolve) => waiting.set(re, resolve));
    if (answer && answer.type !== "error") return answer;
    throw new Error(`${frame.type}: ${answer?.message ?? "the node has closed the connection"}`);
  };
  const session = await ask({ type: "user_join", ...claim });
  return { ask, session, received_bytes: () => received, close: connection.close };
}
