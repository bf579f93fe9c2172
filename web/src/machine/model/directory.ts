/** The people of the chat, online or not, and the ids of its apps. A `Directory` is immutable: a change returns a new one. */
import type { Person } from "../../protocol/generated";

export class Directory implements Iterable<Person> {
  private constructor(
    private readonly people: ReadonlyMap<string, Person>,
    private readonly apps: ReadonlySet<string>,
    /** The names of external members by uid. Includes banned and expired ones, because their messages stay. */
    private readonly externals: ReadonlyMap<string, string>,
  ) {}

  static empty(): Directory {
    return new Directory(new Map(), new Set(), new Map());
  }

  get size(): number {
    return this.people.size;
  }

  byUid(uid: string): Person | undefined {
    return this.people.get(uid);
  }

  /** Of several with this name, returns the one added last: the others are guests who have left. */
  byName(name: string): Person | undefined {
    const wanted = name.toLowerCase();
    let found;
    for (const person of this) if (person.name.toLowerCase() === wanted) found = person;
    return found;
  }

  /** Returns whether the person has an account, as opposed to being a guest. */
  isMember(uid: string): boolean {
    const person = this.people.get(uid);
    return person !== undefined && !person.guest;
  }

  isExternal(uid: string | null | undefined): boolean {
    return this.externals.has(uid ?? "");
  }

  /** Returns the name for use in a text, with a mark if the person is external. Some frames have no `uid`. */
  markedName(name: string, uid?: string | null): string {
    const isExternal = uid
      ? this.isExternal(uid)
      : [...this.externals].some(([id, known]) => known === name && (this.byName(name)?.uid ?? id) === id);
    return isExternal ? `${name} (external)` : name;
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
    const externals = new Map(this.externals);
    for (const person of changed) {
      if (person.external) externals.set(person.uid, person.name);
      // An older node omits the mark when it removes somebody.
      else if (person.presence !== "removed") externals.delete(person.uid);
      if (person.presence === "removed") people.delete(person.uid);
      else people.set(person.uid, person);
    }
    return new Directory(people, new Set([...this.apps, ...apps]), externals);
  }
}
