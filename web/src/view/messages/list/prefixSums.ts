/**
 * A list of numbers that quickly returns the sum of its first `n` numbers (a prefix sum). The message list stores the
 * heights of its rows in it. The position of a row is the sum of the heights before it.
 *
 * A Fenwick tree (Fenwick 1994) changes, appends and finds numbers in logarithmic time. Insertions before the end
 * rebuild the tree, which takes a fraction of a millisecond for 100,000 numbers.
 */
export class PrefixSums {
  private values: number[] = [];
  /**
   * The Fenwick tree, indexed from 1. `tree[i]` is the sum of `values.slice(i - k, i)`, where `k = i & -i` is the
   * lowest set bit of `i`. For example, `tree[6]` is `values[4] + values[5]`.
   */
  private tree: number[] = [0];

  get length(): number {
    return this.values.length;
  }

  get total(): number {
    return this.sumBefore(this.length);
  }

  at(index: number): number {
    return this.values[index] ?? 0;
  }

  set(index: number, value: number): void {
    const difference = value - this.at(index);
    this.values[index] = value;
    for (let i = index + 1; i <= this.length; i += i & -i) this.tree[i] = this.node(i) + difference;
  }

  /** Returns the sum of the first `index` numbers. */
  sumBefore(index: number): number {
    let sum = 0;
    for (let i = Math.min(index, this.length); i > 0; i -= i & -i) sum += this.node(i);
    return sum;
  }

  /**
   * Treats the numbers as the heights of stacked rows, and returns the index of the row that contains `position`. A
   * position above all rows gives the first row, and a position below them gives the last.
   */
  indexAt(position: number): number {
    let index = 0;
    let remaining = position;
    for (let step = 1 << Math.floor(Math.log2(this.length || 1)); step > 0; step >>= 1) {
      const next = index + step;
      if (next > this.length || this.node(next) > remaining) continue;
      index = next;
      remaining -= this.node(next);
    }
    return Math.max(0, Math.min(index, this.length - 1));
  }

  /** Removes `removed` numbers at index `at` and inserts `added` there. */
  splice(at: number, removed: number, added: readonly number[]): void {
    if (at + removed === this.length) {
      this.values.length = at;
      this.tree.length = at + 1;
      for (const value of added) this.push(value);
      return;
    }
    this.values = [...this.values.slice(0, at), ...added, ...this.values.slice(at + removed)];
    this.rebuild();
  }

  private push(value: number): void {
    const i = this.values.push(value);
    this.tree[i] = value + this.sumBefore(i - 1) - this.sumBefore(i - (i & -i));
  }

  private rebuild(): void {
    const tree = [0, ...this.values];
    for (let i = 1; i < tree.length; i++) {
      const parent = i + (i & -i);
      if (parent < tree.length) tree[parent] = (tree[parent] ?? 0) + (tree[i] ?? 0);
    }
    this.tree = tree;
  }

  private node(i: number): number {
    return this.tree[i] ?? 0;
  }
}
