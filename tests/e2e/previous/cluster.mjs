// A cluster in the middle of an upgrade: some programs are today's, and others the `chat` that $CHAT_PREVIOUS names.

import assert from "node:assert/strict";

export { mixed_cluster, TODAY } from "../support/cluster.mjs";

export const PREVIOUS = { file: process.env.CHAT_PREVIOUS ?? assert.fail("./test previous runs these tests") };
