// Fills a table beside that of a copy with the source's rows and the events since, and swaps the two.
//
// The rows are read at different times. Each row that has changed since the reading began has an event, so the table is right
// once it has those events in their order.
import type { CopySchemas, SinkRecord, TableRebuild } from "@moldau/connect";
import type { Connector } from "../connector/connector";
import { partitionsOf, type Range, rangesOf, readRanges } from "../connector/topics";
import { eventReaderOf, receivedBy } from "../verify/copies";
import { type CompareOptions, untilWritten } from "../verify/verify";

export interface RebuildOptions extends CompareOptions {
  readonly sink: Connector;
  readonly schemas: CopySchemas;
  readonly isRequested: boolean;
}

/** The rounds that write new events before the swap. They leave few events for the swap itself, which locks the table. */
const CATCH_UPS = 2;

/** Returns whether a delete may have missed both tables. */
export async function rebuildTable(source: Connector, options: RebuildOptions) {
  const { table, name, sink, schemas, isRequested, untilStored, onProgress } = options;
  const { admin, clients, scope } = source;
  const sample = { original: table.example!, transformed: source.transform(table.example!)! };
  const [example] = await receivedBy({ source, sink }, [sample.transformed]);
  const readEvents = eventReaderOf(sink, sample);
  const endsNow = async () => rangesOf(admin, await partitionsOf(admin, sample.transformed.topic), "read_uncommitted");
  let ends: readonly Range[] = [];
  async function* latest(): AsyncGenerator<SinkRecord[]> {
    const known = new Map(ends.map(({ partition, end }) => [partition, end]));
    ends = await endsNow();
    const unread = ends.map((range) => ({ ...range, start: known.get(range.partition) ?? range.start }));
    for await (const records of readRanges(clients.consumer, unread, scope.signal)) yield await readEvents(records);
  }
  async function fill(rebuild: TableRebuild): Promise<void> {
    ends = await endsNow();
    let count = 0;
    for await (const records of table.records()) {
      const transformed = records.flatMap((record) => source.transform(record) ?? []);
      await rebuild.write(await receivedBy({ source, sink }, transformed));
      count += records.length;
      onProgress(`Rebuilding the copy of ${name}`, count);
    }
    await untilStored(await table.mark());
    for (let round = 0; round < CATCH_UPS; round++) {
      for await (const records of latest()) await rebuild.write(records);
      // The copy's table must have lost the rows that these events delete.
      await untilWritten(sink, ends);
    }
  }

  const rebuild = await schemas.rebuild(example!, { isRequested });
  try {
    await fill(rebuild);
    const { mayMissDeletes } = await rebuild.swap(latest);
    let hasLateDeletes = false;
    if (mayMissDeletes)
      for await (const records of latest()) hasLateDeletes ||= records.some(({ value }) => value === null);
    return { hasLateDeletes };
  } finally {
    await rebuild.close();
  }
}
