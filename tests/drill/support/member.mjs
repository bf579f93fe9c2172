// A member who is connected straight to one node, and so depends on no other machine.

import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { connect as start_tls } from "node:tls";

const ANSWER_MS = 20_000;

/** Signs in with the fields `claim`. `ask` returns an answer that is no error. */
export async function member_at(machine, claim) {
  const plain = connect({ host: machine.address, port: 9001, noDelay: true });
  await once(plain, "data", { signal: AbortSignal.timeout(ANSWER_MS) });
  // A node's key is signed by no authority.
  const socket = start_tls({ socket: plain, rejectUnauthorized: false });
  const waiting = new Map();
  let re = 0;
  let on_fitness;
  const lines = createInterface({ input: socket }).on("error", () => {});
  lines.on("line", (line) => {
    const frame = JSON.parse(line);
    if (frame.type === "fitness") on_fitness(frame.state);
    waiting.get(frame.re)?.(frame);
    waiting.delete(frame.re);
  });
  const ask = async (frame) => {
    const answer = await new Promise((resolve) => {
      waiting.set(++re, resolve);
      setTimeout(resolve, ANSWER_MS, { type: "error", message: "no answer" }).unref();
      socket.write(`${JSON.stringify({ ...frame, re })}\n`);
    });
    assert.notEqual(answer.type, "error", `${frame.type} at ${machine.name}: ${answer.message}`);
    return answer;
  };
  const { token } = await ask({ type: "user_join", ...claim });
  return {
    token,
    ask,
    join: (room) => ask({ type: "join", room, limit: 0 }),
    send: (room, text) => ask({ type: "send", room, text }),
    history: async (room) => (await ask({ type: "join", room, limit: 200 })).messages,
    watch_fitness(listener) {
      on_fitness = listener;
      return ask({ type: "fitness" });
    },
    close: () => socket.destroy(),
  };
}
