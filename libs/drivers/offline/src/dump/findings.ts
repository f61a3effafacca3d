import { type DumpLine, err } from "./lines";

type Pair = readonly [number, number];

/** Pairs of numbers by file; files are in the order of their first pair. */
class PairsByFile {
  readonly #pairs = new Map<string, Pair[]>();

  add(file: string, pair: Pair): void {
    const pairs = this.#pairs.get(file);
    if (pairs === undefined) this.#pairs.set(file, [pair]);
    else pairs.push(pair);
  }

  get size(): number {
    return this.#pairs.size;
  }

  *files(): Generator<readonly [string, readonly Pair[]], void> {
    yield* this.#pairs;
  }
}

/** Inconsistencies, printed after all files have been read. */
export class Findings {
  /** Offset in an index, offset in the log. */
  readonly indexMismatches = new PairsByFile();
  /** Timestamp in an index, timestamp in the log. */
  readonly timestampMismatches = new PairsByFile();
  /** Timestamp of an entry, timestamp of the previous one. */
  readonly outOfOrder = new PairsByFile();
  /** Offset in a time index, last offset of the batch that should contain it (-1: there is none). */
  readonly notFound = new PairsByFile();
  /** An offset and the one that follows it. */
  readonly gaps = new PairsByFile();

  /** The report. As in Kafka's tool, index mismatches and gaps are printed in reverse order. */
  *lines(): Generator<DumpLine, void> {
    for (const [file, pairs] of this.indexMismatches.files()) {
      yield err(`Mismatches in :${file}`);
      for (const [index, log] of pairs.toReversed()) yield err(`  Index offset: ${index}, log offset: ${log}`);
    }
    for (const [file, pairs] of this.timestampMismatches.files()) {
      yield err(`Found timestamp mismatch in :${file}`);
      for (const [index, log] of pairs) yield err(`  Index timestamp: ${index}, log timestamp: ${log}`);
    }
    for (const [file, pairs] of this.outOfOrder.files()) {
      yield err(`Found out of order timestamp in :${file}`);
      for (const [index, before] of pairs) {
        yield err(`  Index timestamp: ${index}, Previously indexed timestamp: ${before}`);
      }
    }
    for (const [file, pairs] of this.notFound.files()) {
      yield err(`The following indexed offsets are not found in :${file}`);
      for (const [index, log] of pairs) yield err(`Indexed offset: ${index}, found log offset: ${log}`);
    }
    for (const [file, pairs] of this.gaps.files()) {
      yield err(`Non-consecutive offsets in ${file}`);
      for (const [first, second] of pairs.toReversed()) yield err(`  ${first} is followed by ${second}`);
    }
  }
}
