// Plays the worker's part in the repairs of change capture, on records in memory. It is a subject of the test, which the sink's copy judges.
import {
  type CapturedTables,
  formatJson,
  type Schema,
  type SourceRecord,
  type SourceState,
  type Struct,
  type TableReader,
  type TableTopics,
  type TopicDifference,
} from "@moldau/connect";
import { TopicRows } from "@moldau/connectors-kit";
import { keyFormsOf } from "../../../../libs/connect/connect-tasks/src/capture/key-forms";
import { compacted } from "./compare";

const KNOWN_TABLES = "known-tables";

export class MemoryTopics implements TableTopics {
  /** Ends when the connector has the result of its latest comparison. */
  comparing: Promise<unknown> = Promise.resolve();
  private tables: CapturedTables | undefined;

  constructor(
    private readonly records: readonly SourceRecord[],
    private readonly openTable: (name: string) => Promise<TableReader>,
  ) {}

  watch(tables: CapturedTables): void {
    this.tables = tables;
  }

  /** Call it before each batch. Like the worker of a capture, it suspects each table that joins after the first start. */
  review(state: SourceState): void {
    const stored = state.get(KNOWN_TABLES);
    const names = [...this.tables!.topics().keys()];
    const known = stored === undefined ? names : (JSON.parse(stored) as string[]);
    for (const name of names) if (!known.includes(name)) this.tables!.suspect(name, `${name} is new`);
    state.set(KNOWN_TABLES, JSON.stringify(names));
  }

  compare(name: string, options: Parameters<TableTopics["compare"]>[1]): Promise<TopicDifference> {
    const includesAll = options.includesAll || options.extent?.kind === "new-columns";
    const found = this.openTable(name).then((table) => this.differ(table, includesAll).finally(() => table.close()));
    this.comparing = found.catch(() => undefined);
    return found;
  }

  private async differ(table: TableReader, includesAll: boolean): Promise<TopicDifference> {
    const example = table.example!;
    const ofTopic = () => this.records.filter(({ topic }) => topic === example.topic);
    const formOf = keyFormsOf(example.keySchema);
    const isReplaced = ({ key, keySchema }: SourceRecord): boolean => formOf({ key, keySchema }) === "replaced";
    const earlier = ofTopic();
    const rows = new TopicRows({ original: example, received: example });
    const followed = new Map(earlier.map((record) => [record, rows.follow(record)]));
    const written = new Map(compacted(earlier).map((record) => [formatJson(record.key), followed.get(record)]));
    const differing = new Set(written.keys());
    for await (const batch of table.records()) {
      for (const record of batch) {
        const key = formatJson(record.key);
        const cells = written.get(key)?.map((cell, index) => rows.settleForAllReaders(cell, index));
        if (formatJson(cells ?? null) === formatJson(rows.cellsOf(record))) differing.delete(key);
        else differing.add(key);
      }
    }
    const hasNewKey = compacted(earlier).some(isReplaced);
    const includes = ({ key }: SourceRecord): boolean => includesAll || hasNewKey || differing.has(formatJson(key));
    async function* remove(isSurplus: (record: SourceRecord) => boolean): AsyncGenerator<SourceRecord[]> {
      yield compacted(ofTopic())
        .filter(isSurplus)
        .flatMap((record) => deletionOf(record, example));
    }
    return {
      isEqual: differing.size === 0 && !includesAll && !hasNewKey,
      hasNewKey,
      includes: (row) => Promise.resolve(includes(row)),
      outdatedKeys: () => remove(isReplaced),
      surplusRows: () => remove((record) => includes(record) && followed.has(record)),
    };
  }
}

/** A delete event and a tombstone. */
function deletionOf(record: SourceRecord, example: SourceRecord): SourceRecord[] {
  const { topic, key } = record;
  const keySchema = record.keySchema as Schema;
  const event = record.value as Struct;
  const source = { ...((example.value as Struct).source as Struct), snapshot: "incremental" };
  const value = { ...event, source, op: "d", before: event.after!, after: null };
  return [
    { topic, key, keySchema, value, valueSchema: record.valueSchema },
    { topic, key, keySchema, value: null },
  ];
}
