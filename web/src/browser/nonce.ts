/**
 * Creates nonces, the ids that the web app gives to its messages, edits, deletions and reactions. A nonce is a ULID: a
 * timestamp and random characters. The random part comes from `getRandomValues`, because `crypto.randomUUID` does not
 * exist in documents served over plain http.
 */
const ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/**
 * Returns 26 characters: 48 bits of time and 80 random bits. `random` must have at least 16 bytes; the function uses
 * five bits of each byte.
 */
export function ulid(nowMs: number, random: Uint8Array): string {
  let timePart = "";
  for (let rest = nowMs, i = 0; i < 10; i++) {
    timePart = ALPHABET[rest % 32] + timePart;
    rest = Math.floor(rest / 32);
  }
  let randomPart = "";
  for (let i = 0; i < 16; i++) randomPart += ALPHABET[(random[i] ?? 0) & 31];
  return timePart + randomPart;
}

export function newNonce(): string {
  return ulid(Date.now(), crypto.getRandomValues(new Uint8Array(16)));
}
