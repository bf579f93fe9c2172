// @ts-check
// The requests by which a simulated client keeps its offline copy current. The copy outlasts a restart of the client.

export class OfflineCopy {
  /** @type {Map<string, string>} By room. */
  keys = new Map();
  since = {};
  sync_at = Infinity;
  is_current = false;

  /** @param {import("./client.mjs").Client} client */
  constructor(client) {
    this.client = client;
  }

  sync_soon() {
    this.sync_at = Math.min(this.sync_at, performance.now() + 2000);
  }

  /** @param {number} now */
  async sync_if_due(now) {
    const { client } = this;
    if (now < this.sync_at || client.is_asking("offline_copy")) return;
    this.sync_at = Infinity;
    const request = {
      type: "offline_copy",
      rooms: [...client.rooms.keys()],
      have: [...this.keys.values()],
      since: this.since,
      threads: true,
    };
    const ask = (frame) => new Promise((resolve) => client.ask_later(frame, resolve));
    const pages = [await ask(request)];
    for (let after; (after = pages.at(-1)?.next);) pages.push(await ask({ ...request, after }));
    if (!pages.at(-1)) return this.sync_soon();
    for (const { room, reset } of pages.flatMap((page) => page?.rooms ?? []))
      if (reset) this.keys.set(room, reset.key);
    [this.since, this.is_current] = [pages[0]?.since, true];
  }
}
