/** The people in a room, as far as the server has listed them. A `Roster` is immutable: a change returns a new one. */
import type { UserRef } from "../../protocol/frames";

export class Roster implements Iterable<UserRef> {
  private constructor(private readonly users: ReadonlyMap<string, UserRef>) {}

  static of(users: readonly UserRef[] = []): Roster {
    return new Roster(new Map(users.map((user) => [user.uid, user])));
  }

  get length(): number {
    return this.users.size;
  }

  byUid(uid: string): UserRef | undefined {
    return this.users.get(uid);
  }

  [Symbol.iterator](): IterableIterator<UserRef> {
    return this.users.values();
  }

  /** Returns a copy with the people in `changed` added or replaced, and the people in `removedUids` removed. */
  updated(changed: readonly UserRef[], removedUids: readonly string[]): Roster {
    const byUid = new Map(this.users);
    for (const user of changed) byUid.set(user.uid, user);
    for (const uid of removedUids) byUid.delete(uid);
    return new Roster(byUid);
  }

  /** Returns the people sorted by name. People who are away come last. */
  sortedByName(): readonly UserRef[] {
    return [...this.users.values()].sort(
      (a, b) => Number(a.away ?? false) - Number(b.away ?? false) || (a.name < b.name ? -1 : 1),
    );
  }
}
