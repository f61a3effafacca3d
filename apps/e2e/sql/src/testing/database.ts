// A captured database whose events and marks the test writes itself, so that it can stop within a transaction.
import type { Fixture, SqlCaller } from "./fixture";

/** Returns the key and the value of each record, as texts. */
export async function committedRecords(fixture: Fixture, topic: string) {
  const options = { bytesMax: 1 << 24, isolation: "read_committed" } as const;
  const at = { topic, partition: 0 };
  const end = (await fixture.admin.listOffsets([at], "latest", options)).get(`${topic}-0`)!;
  const texts = [];
  for (let offset = 0; offset < end;) {
    const { records, nextOffset } = await fixture.admin.readRecords({ ...at, offset }, options);
    for (const { key, value } of records)
      texts.push([key, value].map((bytes) => bytes && Buffer.from(bytes).toString()));
    offset = nextOffset;
  }
  return texts;
}

/** The tables have the columns `id` and `n`. */
export class Database {
  private readonly offsets: Record<string, number[]> = {};

  constructor(
    private readonly fixture: Fixture,
    private readonly sql: SqlCaller,
    private readonly prefix: string,
  ) {}

  async create(
    tables: readonly string[],
    { configs, isCaptured = true }: { configs?: Record<string, string>; isCaptured?: boolean } = {},
  ): Promise<this> {
    configs ??= isCaptured ? { "cleanup.policy": "compact" } : {};
    if (isCaptured) await this.fixture.admin.createTopic({ name: `${this.prefix}-commits`, partitions: 1 });
    for (const table of tables) {
      await this.fixture.admin.createTopic({ name: `${this.prefix}.${table}`, partitions: 1, configs });
      this.offsets[`${this.prefix}.${table}`] = [0];
    }
    if (isCaptured) await this.commit();
    for (const table of tables)
      await this.sql.run(
        `CREATE TABLE ${table} (id INT PRIMARY KEY, n INT) WITH (kafka_topic='${this.prefix}.${table}', change_format='debezium');`,
      );
    return this;
  }

  /** A row without `n` is deleted. */
  async write(table: string, ...rows: [id: number, n?: number | string][]): Promise<void> {
    const topic = `${this.prefix}.${table}`;
    const records = rows.flatMap(([id, n]) =>
      (n === undefined ? ['{"op":"d"}', null] : [JSON.stringify({ op: "c", after: { id, n } })]).map((value) => ({
        topic,
        key: `{"id":${id}}`,
        value,
      })),
    );
    await this.fixture.producer.sendAll(records);
    this.offsets[topic]![0]! += records.length;
  }

  async commit(stale = {}, heirs?: Record<string, string[]>, partitioned?: string[]): Promise<void> {
    const value = JSON.stringify({ capture: this.prefix, offsets: this.offsets, stale, heirs, partitioned });
    await this.fixture.producer.send({ topic: `${this.prefix}-commits`, key: "mark", value });
  }
}
