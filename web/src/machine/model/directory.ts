/** The people of the chat, online or not, and the ids of its apps. A `Directory` is immutable: a change returns a new one. */
import type { Person } from "../../protocol/generated";

export class Directory implements Iterable<Person> {
  private constructor(
    private readonly people: ReadonlyMap<string, Person>,
    private readonly apps: ReadonlySet<string>,
  ) {}

  static empty(): Directory {
    return new Directory(new Map(), new Set());
  }

  get size(): number {
    return this.people.size;
  }

  byUid(uid: string): Person | undefined {
    return this.people.get(uid);
  }

  byName(name: string): Person | undefined {
    const wanted = name.toLowerCase();
    for (const person of this) if (person.name.toLowerCase() === wanted) return person;
    return undefined;
  }

  /** Returns whether the person has an account, as opposed to being a guest. */
  isMember(uid: string): boolean {
    const person = this.people.get(uid);
    return person !== undefined && !person.guest;
  }

  isExternal(uid: string | null | undefined): boolean {
    return this.people.get(uid ?? "")?.external === true;
  }

  isApp(uid: string): boolean {
    return this.apps.has(uid);
  }

  [Symbol.iterator](): IterableIterator<Person> {
    return this.people.values();
  }

  /** Returns a copy with these people added, replaced or removed, and these apps added. */
  updated(changed: readonly Person[], apps: readonly string[] = []): Directory {
    const people = new Map(this.people);
    for (const person of changed) {
      if (person.presence === "removed") people.delete(person.uid);
      else people.set(person.uid, person);
    }
    return new Directory(people, new Set([...this.apps, ...apps]));
  }
}
