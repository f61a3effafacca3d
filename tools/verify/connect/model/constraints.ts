// One seed for a copy that has the source's foreign keys, cascades and unique indexes. The sink gets the partitions in any order,
// and restarts from old offsets. It must end with the source's rows, and without a warning.
import assert from "node:assert/strict";
import { formatJson, type SinkHarness, type SinkRecord, type Struct, testSink } from "@moldau/connect";
import { CaptureTask } from "./capture-task";
import { compareCopy } from "./compare";
import { throughConverter } from "./converters";
import type { Options } from "./scenario";
import { Dice } from "./schema";

const TABLES = {
  users: "login int UNIQUE, boss int, FOREIGN KEY (boss) REFERENCES users (id) ON DELETE SET NULL",
  orders: "owner int, code int UNIQUE, FOREIGN KEY (owner) REFERENCES users (id) ON DELETE CASCADE ON UPDATE CASCADE",
  items: "parent int, n int, FOREIGN KEY (parent) REFERENCES orders (id) ON DELETE CASCADE ON UPDATE CASCADE",
};
const IDS = 5;

type Placed = Partial<SinkRecord> & Pick<SinkRecord, "topic" | "partition" | "offset">;

/** There are few keys and unique values, so they are often used again. */
function statementOf(dice: Dice, step: number): string {
  const [a, b, c] = [dice.below(IDS), dice.below(IDS), dice.below(2 * IDS)];
  const inserts = [
    `users VALUES (${a}, ${c}, NULL)`,
    `orders VALUES (${a}, ${b}, ${c})`,
    `items VALUES (${step}, ${a}, 0)`,
  ];
  if (dice.oneIn(2)) return `INSERT INTO ${dice.pick(inserts)}`;
  const edit = dice.pick([
    "DELETE FROM users",
    "DELETE FROM orders",
    `UPDATE users SET login = ${c}`,
    `UPDATE users SET boss = ${b}`,
    `UPDATE orders SET owner = ${b}`,
    `UPDATE orders SET owner = ${b}, code = ${c}`,
    `UPDATE ${dice.pick(["users", "orders"])} SET id = ${c}`,
  ]);
  return `${edit} WHERE id = ${a}`;
}

export async function checkConstraints(options: Options, seed: number, trace: string[]): Promise<void> {
  const { dialect } = options;
  const dice = new Dice(seed);
  await dialect.reset();
  if (!dialect.isPostgres) await dialect.query("shop", "SET GLOBAL binlog_row_metadata = MINIMAL");
  const schema = Object.entries(TABLES).map(
    ([name, columns]) => `CREATE TABLE ${name} (id int PRIMARY KEY, ${columns})`,
  );
  await dialect.query("copy", schema.join(";"));
  await dialect.query("shop", [...schema, "CREATE TABLE marks (id int PRIMARY KEY)"].join(";"));
  const partitions = dice.below(3);
  trace.push(`-- constraints, ${partitions === 0 ? "one topic" : `${partitions} partitions for each table`}`);
  const records = (await capture(options, dice, trace)).map((record, offset): Placed => {
    const partition = Number((record.key as Struct).id) % Math.max(1, partitions);
    return { ...record, topic: partitions === 0 ? "all" : record.topic!, partition, offset };
  });
  assert.deepEqual(await deliver(options, records, dice, trace), [], "a right copy got warnings");
  for (const name of Object.keys(TABLES)) {
    const sql = `SELECT * FROM ${name} ORDER BY id`;
    const [rows, copied] = [await dialect.query("shop", sql), await dialect.query("copy", sql)];
    compareCopy({ name, id: "id" }, { rows, copied });
  }
}

async function capture({ dialect, subject }: Options, dice: Dice, trace: string[]): Promise<Partial<SinkRecord>[]> {
  const source = dialect.isPostgres ? subject.postgresConnector : subject.mysqlSource;
  const task = new CaptureTask(
    source,
    {
      ...dialect.sourceConfig,
      "topic.prefix": "p",
    },
    false,
  );
  // Repairs would hide whether the sink repeats the cascades.
  task.repairs = false;
  try {
    for (let step = 1; step <= 120; step++) {
      const sql = statementOf(dice, step);
      await dialect.query("shop", sql).then(
        () => trace.push(sql),
        (error: Error & { code: string; sqlState?: string }) =>
          assert.match(error.sqlState ?? error.code, /^23/, error),
      );
      if (step % 40 > 0) continue;
      while (task.isInSnapshot) await task.step({ stores: true });
      const crashes = step === 80 && dice.oneIn(2);
      await dialect.query("shop", `INSERT INTO marks VALUES (${step})`);
      while (!task.hasMark(step)) await task.step({ stores: !crashes });
      trace.push(crashes ? "-- read, crash" : "-- read");
      if (crashes) await task.crash();
    }
  } finally {
    await task.crash();
  }
  const records = task.records.filter(({ topic }) => topic.split(".")[2]! in TABLES);
  return (await throughConverter("Json", records)).map((record, index) => ({
    ...record,
    topic: records[index]!.topic,
  }));
}

/** Returns the sink's warnings. */
async function deliver(
  { dialect, subject }: Options,
  records: readonly Placed[],
  dice: Dice,
  trace: string[],
): Promise<string[]> {
  const warnings: string[] = [];
  const idOf = ({ topic, partition }: Pick<Placed, "topic" | "partition">): string => `${topic}-${partition}`;
  const assigned: typeof subject.debeziumSink = {
    ...subject.debeziumSink,
    validate: undefined,
    async start(context) {
      const task = await subject.debeziumSink.start(context);
      await task.assigned?.(records);
      return task;
    },
  };
  const config = {
    ...dialect.sinkConfig,
    "table.name.format": "${source.table}",
    "insert.mode": "upsert",
    "pk.mode": "record_key",
    "delete.enabled": true,
    "constraint.handling.mode": "auto",
  };
  const committed = new Map<string, number>();
  const unread = () => records.filter((record) => record.offset >= (committed.get(idOf(record)) ?? 0));
  const flush = async (sink: SinkHarness, commits: boolean): Promise<void> => {
    for (const each of await sink.flush()) if (commits) committed.set(idOf(each), each.offset);
  };
  // The first task writes everything, and soon stops committing. The second gets the rest again, as a backlog.
  for (const isLast of [false, true]) {
    const sink = await testSink(assigned, {
      config,
      onLog: (level, text) => void (level === "warn" && warnings.push(text)),
    });
    try {
      for (let [left, commits] = [unread(), dice.below(5)]; left.length > 0; commits--) {
        let second = left.splice(0, isLast ? Infinity : 1 + dice.below(30));
        while (second.length > 0) {
          const id = idOf(dice.pick(second));
          const batch = second.filter((record) => idOf(record) === id).slice(0, 1 + dice.below(20));
          second = second.filter((record) => !batch.includes(record));
          await sink.put(batch);
        }
        await flush(sink, commits > 0);
      }
      for (let seconds = 0; seconds < 2; seconds++) await flush(sink, isLast);
      trace.push(`-- the sink stops at ${formatJson(committed)}`);
    } finally {
      await sink.close();
    }
  }
  assert.equal(unread().length, 0, "the sink still holds records");
  return warnings;
}
