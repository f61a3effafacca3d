// A repair finds extra rows, which a sink's table has and the source's table lacks. Such a row may be a missed delete, but an
// application may also have added it. This reads the source's topic to tell the two apart. The keys may not fit in memory, so
// they are matched in temporary files.
import { mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import type { IncomingRecord } from "@moldau/client";
import { keyFormsOf } from "../capture/key-forms";
import type { Connector } from "../connector/connector";
import { partitionsOf, rangesOf, readRanges } from "../connector/topics";
import { type Copy, type Sample, throughConverters } from "./copies";
import { KeyFilter } from "./hashes";
import { KeyedFiles } from "./keyed-files";

export interface ExtraRow {
  readonly key: string;
  /** The text by which the sink finds the row in its table. */
  readonly locator: string;
}

/**
 * - `deleted`: the last record of its key is a tombstone.
 * - `foreign`: the topic has every key that the sink has written on this cluster, and not this one.
 * - `unknown`: neither.
 */
export type Origin = "deleted" | "foreign" | "unknown";

type Item = readonly [key: string, what: { readonly locator: string } | "record" | "tombstone"];

interface History {
  readonly locators: string[];
  last?: "record" | "tombstone";
}

const BATCH_ROWS = 500;

function withItem(history: History = { locators: [] }, [, what]: Item): History {
  if (typeof what === "string") history.last = what;
  else history.locators.push(what.locator);
  return history;
}

export class ExtraRows {
  static async open(directory: string): Promise<ExtraRows> {
    return new ExtraRows(new KeyedFiles(await mkdtemp(join(directory, "extra-"))));
  }

  private readonly keys = new KeyFilter();

  private constructor(private readonly files: KeyedFiles<Item>) {}

  add(rows: readonly ExtraRow[]): Promise<void> {
    for (const { key } of rows) this.keys.add(key);
    return this.files.add(rows.map(({ key, locator }) => [key, { locator }]));
  }

  /** Reads the whole topic, and yields the rows in batches. */
  async *byOrigin(
    source: Connector,
    compared: { copy: Copy; sample: Sample },
  ): AsyncGenerator<{ origin: Origin; rows: ExtraRow[] }> {
    const hasAllKeys = await this.addRecords(source, compared);
    const origins = { tombstone: "deleted", record: "unknown", none: hasAllKeys ? "foreign" : "unknown" } as const;
    const batches = new Map<Origin, ExtraRow[]>(Object.values(origins).map((origin) => [origin, []]));
    for await (const part of this.files.fold(withItem)) {
      for (const [key, { locators, last }] of part) {
        const origin = origins[last ?? "none"];
        const rows = batches.get(origin)!;
        for (const locator of locators) rows.push({ key, locator });
        if (rows.length >= BATCH_ROWS) yield { origin, rows: rows.splice(0) };
      }
    }
    for (const [origin, rows] of batches) if (rows.length > 0) yield { origin, rows };
  }

  /** Returns false if records have expired, or the table has had another key. */
  private async addRecords(source: Connector, { copy, sample }: { copy: Copy; sample: Sample }): Promise<boolean> {
    const { admin, clients, codec, scope } = source;
    const [received] = await throughConverters([sample.transformed], { source, reader: source });
    const formOf = keyFormsOf(received!.keySchema);
    const ranges = await rangesOf(admin, await partitionsOf(admin, sample.transformed.topic), "read_uncommitted");
    let hasAllKeys = ranges.every(({ start }) => start === 0);
    for await (const records of readRanges(clients.consumer, ranges, scope.signal)) {
      const keyed: IncomingRecord[] = [];
      for (const record of records) {
        const form = formOf(await codec.deserialize({ ...record, value: null, headers: [] }));
        if (form === "replaced") hasAllKeys = false;
        else if (form !== "foreign") keyed.push(record);
      }
      for (const run of runsOf(keyed)) {
        const keys = (await copy.keysOf(run)).filter((key) => this.keys.has(key));
        await this.files.add(keys.map((key) => [key, run[0]!.value === null ? "tombstone" : "record"]));
      }
    }
    return hasAllKeys;
  }
}

/** Splits records into consecutive runs, each of which has only tombstones or no tombstones. */
function runsOf(records: readonly IncomingRecord[]): IncomingRecord[][] {
  const runs: IncomingRecord[][] = [];
  for (const record of records) {
    const run = runs.at(-1);
    if (run && (run[0]!.value === null) === (record.value === null)) run.push(record);
    else runs.push([record]);
  }
  return runs;
}
