import { expect, test } from "vitest";
import { newNonce, ulid } from "./nonce";

test("a nonce has the time in base 32, and five bits of each random byte", () => {
  expect(
    ulid(
      32 ** 2 + 31,
      Uint8Array.from({ length: 16 }, (_, n) => 48 + n),
    ),
  ).toBe("000000010ZGHJKMNPQRSTVWXYZ");
  expect(new Set(Array.from({ length: 100 }, newNonce)).size).toBe(100);
});
