/**
 * An immutable list with fast access by id.
 *
 * Solid tracks each element of a plain array in the state, and each field that a view reads, which makes a search slow.
 * It does not look into an instance of a class, so a view depends on this list as a whole.
 */
export class IndexedList<T extends { id: string }> {
  private readonly index: ReadonlyMap<string, T>;

  constructor(readonly all: readonly T[] = []) {
    this.index = new Map(all.map((item) => [item.id, item]));
  }

  byId(id: string): T | undefined {
    return this.index.get(id);
  }

  filtered(test: (item: T) => boolean): IndexedList<T> {
    return new IndexedList(this.all.filter(test));
  }
}
