/**
 * A map from name patterns, which are literal names or prefixes, to values. A lookup costs one step for each distinct prefix
 * length, however many patterns there are.
 */
export class NamePatterns<V> {
  private readonly literals = new Map<string, V>();
  private readonly prefixes = new Map<string, V>();
  /** How many prefixes there are of each length. */
  private readonly lengths = new Map<number, number>();

  get isEmpty(): boolean {
    return this.literals.size === 0 && this.prefixes.size === 0;
  }

  get(pattern: string, isPrefix: boolean): V | undefined {
    return (isPrefix ? this.prefixes : this.literals).get(pattern);
  }

  set(pattern: string, isPrefix: boolean, value: V): void {
    if (!isPrefix) {
      this.literals.set(pattern, value);
      return;
    }
    if (!this.prefixes.has(pattern)) this.lengths.set(pattern.length, (this.lengths.get(pattern.length) ?? 0) + 1);
    this.prefixes.set(pattern, value);
  }

  delete(pattern: string, isPrefix: boolean): void {
    if (!isPrefix) {
      this.literals.delete(pattern);
      return;
    }
    if (!this.prefixes.delete(pattern)) return;
    const others = this.lengths.get(pattern.length)! - 1;
    if (others === 0) this.lengths.delete(pattern.length);
    else this.lengths.set(pattern.length, others);
  }

  *values(): Generator<V, void, undefined> {
    yield* this.literals.values();
    yield* this.prefixes.values();
  }

  /** The values of all patterns that match the name. */
  matching(name: string): V[] {
    const found: V[] = [];
    const literal = this.literals.get(name);
    if (literal !== undefined) found.push(literal);
    for (const length of this.lengths.keys()) {
      if (length > name.length) continue;
      const prefix = this.prefixes.get(length === name.length ? name : name.slice(0, length));
      if (prefix !== undefined) found.push(prefix);
    }
    return found;
  }
}
