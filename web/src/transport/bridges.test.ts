import { generateKeyPairSync, sign, type KeyObject } from "node:crypto";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { bridgeUrl, findBridge, findFitterBridge, HOME, learnBridges } from "./bridges";

const B = "https://b.example";
const chatKey = generateKeyPairSync("ed25519");

type Answer = (nonce: string) => Response;
let answers: Record<string, Answer>;

const proving =
  (origin: string, key: KeyObject = chatKey.privateKey): Answer =>
  (nonce) => {
    const proof = sign(null, Buffer.from(`chat bridge proof v1\n${origin}\n${nonce}`), key);
    return Response.json({ proof: proof.toString("base64") });
  };

function learn(...origins: string[]): void {
  const key = chatKey.publicKey.export({ type: "spki", format: "der" }).subarray(-32).toString("base64");
  const meta = { getAttribute: () => [key, ...origins].join(" ") };
  learnBridges({ querySelector: () => meta } as unknown as Document);
}

beforeEach(() => {
  answers = { [HOME]: () => new Response("", { status: 503 }), [B]: proving(B) };
  vi.stubGlobal("fetch", async (address: string, { signal }: RequestInit) => {
    signal?.throwIfAborted();
    const { origin, searchParams } = new URL(address);
    return answers[origin]?.(searchParams.get("nonce") ?? "");
  });
  learn(B);
});

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
  learn();
});

test("the web app's own address wins unless it has no node, or has just failed", async () => {
  expect(await findBridge()).toBe(B);
  answers[HOME] = () => Response.json({});
  expect(await findBridge()).toBe(HOME);
  expect(await findBridge([HOME])).toBe(B);
});

test("an unfit bridge wins only if no fitter one answers", async () => {
  answers[HOME] = () => Response.json({ fitness: "isolated" });
  expect(await findBridge()).toBe(B);
  delete answers[B];
  expect(await findBridge()).toBe(HOME);
});

test("a search finds only a strictly fitter bridge, and prefers an own name to the shared one", async () => {
  answers[HOME] = () => Response.json({ fitness: "stalled" });
  expect(await findFitterBridge([HOME], "stalled")).toBeNull();
  answers[HOME] = () => Response.json({ fitness: "fit" });
  expect(await findFitterBridge([HOME, B], "stalled")).toEqual({ bridge: B, fitness: "fit" });
});

test.each<[string, Answer]>([
  ["for another name", proving("https://c.example")],
  ["by another key", proving(B, generateKeyPairSync("ed25519").privateKey)],
  ["for another nonce", () => proving(B)("earlier")],
  ["that is missing", () => Response.json({})],
])("a proof %s does not count", async (_, answer) => {
  answers[B] = answer;
  await expect(bridgeUrl("send", B)).rejects.toThrow();
});

test("a name that passes to a stranger gets nothing after a minute", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  expect(await bridgeUrl("send", B)).toBe(`${B}/send`);
  answers[B] = () => Response.json({});
  expect(await bridgeUrl("send", B)).toBe(`${B}/send`);
  vi.advanceTimersByTime(60_000);
  await expect(bridgeUrl("send", B)).rejects.toThrow();
});

test("a forgotten name gets nothing, although its machine still has the key", async () => {
  await bridgeUrl("send", B);
  learn();
  await expect(bridgeUrl("send", B)).rejects.toThrow("forgotten");
});
