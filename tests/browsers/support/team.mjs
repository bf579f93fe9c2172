// An invite-only team on one node, with a bridge that can stop and return.
// @ts-check

import { lasting_address, run_chat, start, workspace } from "../../e2e/support/programs.mjs";
import { tcp_client } from "../../e2e/support/tcp-client.mjs";
import { DEADLINE_MS } from "./driver.mjs";

export const PASSWORD = "tea at four o'clock";

/** The number of messages in #archive. */
export const ARCHIVE_LENGTH = 300;

/**
 * Starts a team whose new members join #ops and #archive. Its owner, Ben Okafor, is connected to the node directly.
 * @param {import("./driver.mjs").Surroundings["on_end"]} on_end
 */
export async function start_team(on_end) {
  const space = workspace();
  on_end(space.close);
  const start_program = async (name, args) => {
    const program = await start(name, [...args, "--secret-file", space.secret], space, {
      deadline_ms: DEADLINE_MS,
    });
    on_end(program.kill);
    return program;
  };

  const data = ["--data", `${space.folder}/node`];
  const addresses = ["--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0"];
  const node = await start_program("chat-node", [
    ...data,
    ...addresses,
    "--team",
    "Acme",
    "--rate",
    "0",
    "--no-push",
  ]);
  const { listen } = node.ready.nodes[0];
  const invitation_code = (...options) =>
    /\b[0-9A-Z]{20}\b/.exec(run_chat(["invitation", "create", ...options, ...data], space.env()))?.[0];

  const ben = await tcp_client(
    listen,
    { ticket: invitation_code("--owner"), name: "ben", password: PASSWORD },
    "ops",
  );
  on_end(ben.close);
  await ben.expect({ type: "profile", full_name: "Ben Okafor" });
  await ben.expect({ type: "join", room: "archive" });
  await ben.expect({ type: "set_team", rooms: ["ops", "archive"], welcomed: true });
  for (let number = 1; number <= ARCHIVE_LENGTH; number++) await ben.send(archive_text(number), "archive");

  const web_address = await lasting_address();
  const start_bridge = () => start_program("chat-web", ["--listen", web_address, "--node", listen]);
  let bridge = await start_bridge();

  return {
    ben,
    invitation: `http://${web_address}/#code=${invitation_code()}`,
    /** Returns the room's newest messages, as the node gives them to Ben. */
    history: async (room) => (await ben.expect({ type: "history", room })).messages,
    stop_bridge: () => bridge.kill(),
    async restart_bridge() {
      bridge = await start_bridge();
    },
  };
}

/** The heights differ, so that the message list cannot guess them. */
function archive_text(number) {
  const words = " and so on".repeat((number * 11) % 40);
  const lines = "\nanother line".repeat(number % 3);
  return `Entry ${number}.${words}${lines}`;
}
