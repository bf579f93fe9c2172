/** The people of the chat, online or not, and the ids of its apps. A `Directory` is immutable: a change returns a new one. */
import type { Person } from "../../protocol/generated";
import { isRightToLeft } from "../../text/direction";
import { explainsUserName, lookOf } from "../../text/personNames";

export class Directory implements Iterable<Person> {
  /** The people whose user name or full name has each look. It is built at its first use. */
  private looks: Map<string, Set<string>> | undefined;

  /** When the next status ends. It is found at its first use. */
  private nextStatusEnd: number | undefined;

  private constructor(
    private readonly people: ReadonlyMap<string, Person>,
    private readonly apps: ReadonlySet<string>,
    /** The names of external members by uid. Includes banned and expired ones, because their messages stay. */
    private readonly externals: ReadonlyMap<string, string>,
    /** A partial directory cannot tell whether somebody else has the same full name. */
    private readonly isPartial = false,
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

  /** Returns the person's full name if they have one. `handle` is their user name, if the full name alone could deceive. */
  shownName(name: string, uid: string | null | undefined): { title: string; handle?: string } {
    const person = this.people.get(uid ?? "");
    const title = person?.full_name;
    if (!person || !title || title === person.name) return { title: name };
    const isClear =
      !person.external && explainsUserName(title, person.name, this.isPartial) && !this.isShared(title);
    return isClear ? { title } : { title, handle: `@${person.name}` };
  }

  private isShared(fullName: string): boolean {
    if (!this.looks) {
      this.looks = new Map();
      for (const { uid, name, full_name = name } of this)
        for (const look of [name, full_name].map(lookOf))
          this.looks.set(look, (this.looks.get(look) ?? new Set<string>()).add(uid));
    }
    return (this.looks.get(lookOf(fullName))?.size ?? 0) > 1;
  }

  /** Returns the name for use in a text, with a mark if the person is external. Some frames have no `uid`. */
  markedName(name: string, uid?: string | null): string {
    const isExternal = uid
      ? this.isExternal(uid)
      : [...this.externals].some(([id, known]) => known === name && (this.byName(name)?.uid ?? id) === id);
    const { title, handle } = this.shownName(name, uid ?? this.byName(name)?.uid);
    // Right-to-left text would show `(bob@)`, and sanitizing removes the marks that could hold the sign in place.
    const dropsSign = isRightToLeft(title) && !isRightToLeft(handle ?? "");
    const marks = [dropsSign ? handle?.slice(1) : handle, isExternal && "external"].filter(Boolean);
    return marks.length === 0 ? title : `${title} (${marks.join(", ")})`;
  }

  isApp(uid: string): boolean {
    return this.apps.has(uid);
  }

  [Symbol.iterator](): IterableIterator<Person> {
    return this.people.values();
  }

  /** Returns what `updated` needs to restore the names and marks. It leaves out who is online. */
  toStored(): { people: Person[]; apps: string[]; partial: boolean } {
    const gone = [...this.externals].filter(([uid]) => !this.people.has(uid));
    const people = [...this].map((person): Person => ({ ...person, presence: "offline" }));
    for (const [uid, name] of gone) people.push({ uid, name, external: true, presence: "removed" });
    return { people, apps: [...this.apps], partial: this.isPartial };
  }

  /** Returns this directory itself unless a status has ended by `now`, in microseconds. */
  withoutEndedStatuses(now: number): Directory {
    const endOf = (person: Person): number => person.status_until ?? Infinity;
    this.nextStatusEnd ??= [...this].reduce((next, person) => Math.min(next, endOf(person)), Infinity);
    if (now < this.nextStatusEnd) return this;
    const ended = [...this].filter((person) => endOf(person) <= now);
    return this.updated(ended.map(({ status: _text, status_until: _end, ...person }) => person));
  }

  /** Returns a copy with these people added, replaced or removed, and these apps added. */
  updated(changed: readonly Person[], apps: readonly string[] = [], isPartial = this.isPartial): Directory {
    const people = new Map(this.people);
    const externals = new Map(this.externals);
    for (const person of changed) {
      if (person.external) externals.set(person.uid, person.name);
      else externals.delete(person.uid);
      if (person.presence === "removed") people.delete(person.uid);
      else people.set(person.uid, person);
    }
    return new Directory(people, new Set([...this.apps, ...apps]), externals, isPartial);
  }
}
