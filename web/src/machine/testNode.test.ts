/** Replays the transcripts of a real node against the fake one. `tests/cases/transcripts/README.md` has their format. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { isObject } from "../protocol/checks";
import type { ClientFrame, ServerFrame } from "../protocol/frames";
import { isDirect } from "./model/room";
import { requestWithToast } from "./people/accountRequests";
import { TestClient } from "./testClient";
import { BOB, MY_UID, ORIGIN, wireMessage } from "./testFrames";
import { TestNode } from "./testNode";

/** A request and the frames that follow it, as JSON with placeholders. */
interface Step {
  isBobs: boolean;
  request: string;
  frames: string[];
}

const FOLDER = new URL("../../../tests/cases/transcripts/", import.meta.url);
const KNOWN = Object.keys(new TestNode().handlers);

const transcripts = readdirSync(FOLDER)
  .filter((file) => file.endsWith(".txt"))
  .map((file) => ({ file, steps: parse(readFileSync(new URL(file, FOLDER), "utf8")) }))
  .filter(({ steps }) => requestTypes(steps).every((type) => KNOWN.includes(type)));

test.each(transcripts)("the fake node answers as the real one in $file", ({ steps }) => {
  const node = Object.assign(new TestNode(), { people: [], apps: [] });
  const times = new Map<string, unknown>();
  for (const step of steps) {
    const request: ClientFrame = JSON.parse(step.request, (_, value) => times.get(value) ?? value);
    const actual = (step.isBobs ? actAsBob(node, request) : node.handle(request)).sort(byKind);
    const expected = step.frames.map((frame) => JSON.parse(frame)).sort(byKind);
    expect(actual, step.request).toEqual(filledIn(expected, actual, times));
  }
});

test("each request that the fake node answers occurs in a transcript", () => {
  expect(new Set(transcripts.flatMap(({ steps }) => requestTypes(steps)))).toEqual(new Set(KNOWN));
});

test("a request that the fake node does not know fails the test", () => {
  const client = TestClient.inLobby();
  client.run(requestWithToast, { type: "health" });
  expect(() => client.answer()).toThrow("health");
});

function parse(transcript: string): Step[] {
  const text = transcript
    .replaceAll("$alice", MY_UID)
    .replaceAll("$bob", BOB.uid)
    .replaceAll("$origin", ORIGIN)
    .replaceAll("alice", "mia");
  const steps: Step[] = [];
  for (const line of text.split("\n").filter((line) => /^[^#]/.test(line))) {
    const json = line.slice(line.indexOf(" ") + 1);
    if (line.startsWith("<")) steps.at(-1)?.frames.push(json);
    else steps.push({ isBobs: line.startsWith("bob>"), request: json, frames: [] });
  }
  return steps;
}

function requestTypes(steps: Step[]): string[] {
  return steps.filter(({ isBobs }) => !isBobs).map(({ request }) => JSON.parse(request).type);
}

function actAsBob(node: TestNode, request: ClientFrame): ServerFrame[] {
  const bob = { name: BOB.name, uid: BOB.uid };
  if (request.type === "send") {
    const { text, nonce = "", reply_to } = request;
    const room = isDirect(request.room) ? "@bob" : request.room;
    const fields = { room, id: `${bob.uid}.${nonce}`, text, nonce, ...(reply_to && { reply_to }) };
    return node.store(wireMessage(node.nextEvent().seq, fields));
  }
  if (request.type === "user_join") node.people.push({ ...bob, presence: "online", guest: true });
  else if (request.type === "join") node.room(request.room).others.push(bob);
  else if (request.type === "password") node.people = [{ ...bob, presence: "online" }];
  else throw new Error(`bob cannot send ${request.type}`);
  return [];
}

function byKind(a: ServerFrame, b: ServerFrame): number {
  return a.type.localeCompare(b.type) || Number("re" in a) - Number("re" in b);
}

/** Replaces each placeholder in `expected` that the value in `actual` matches, and binds new times. */
function filledIn(expected: unknown, actual: unknown, times: Map<string, unknown>): unknown {
  if (Array.isArray(expected) && Array.isArray(actual))
    return expected.map((item, at) => filledIn(item, actual[at], times));
  if (isObject(expected) && isObject(actual))
    return Object.fromEntries(
      Object.entries(expected).map(([key, value]) => [key, filledIn(value, actual[key], times)]),
    );
  if (expected === `$${typeof actual}`) return actual;
  if (typeof expected !== "string" || !/^\$t\d+$/.test(expected) || typeof actual !== "number")
    return expected;
  if (!times.has(expected)) times.set(expected, actual);
  return times.get(expected);
}
