// npm run verify -- sql-model --tpch: whether TPC-H's queries stay equal to PostgreSQL as views, and what a change costs at two sizes.
import { SeededRandom } from "@moldau/base";
import { InMemory } from "./in-memory";
import { createTables, type Database, judge, rowsOf } from "./oracle";
import { tpchTables } from "./tpch-data";
import { TPCH_QUERIES } from "./tpch-queries";

const ORDERS = [750, 7500];
const WRITES = 200;
const BATCH_MAX = 500;

export async function runTpch(database: Database, queries = TPCH_QUERIES): Promise<void> {
  const report: Record<string, Record<string, number>> = {};
  const problems = new Map<string, string>();
  for (const orders of ORDERS) {
    const generated = tpchTables(orders);
    const tables = generated.map(({ table }) => table);
    await createTables(database, tables);
    await database.query(["SELECT setseed(0.5)", ...generated.map(({ load }) => load), "ANALYZE"].join(";"));
    const random = new SeededRandom(1);
    const subject = new InMemory(database, random, BATCH_MAX, false);
    await subject.capture(tables);
    // A table changes about as often as it has rows. Nations and regions stay.
    const changing = generated
      .slice(2)
      .flatMap((each) => Array.from({ length: Math.ceil((5 * each.count) / orders) }, () => each));

    for (const [index, select] of queries.entries()) {
      const name = `Q${index + 1}`;
      await database.query(`EXPLAIN ${select}`);
      await subject.create(name, select, 1).catch(({ message }: Error) => problems.set(name, message.split("\n")[0]!));
      if (problems.has(name)) continue;
      const loaded = await judge(subject, name, await rowsOf(database, select));
      const { changes } = subject.counts;
      await subject.write(Array.from({ length: WRITES }, () => random.pick(changing).change(random)));
      const [{ records }, cpu] = [subject.counts, process.cpuUsage()];
      subject.catchUp();
      const { user, system } = process.cpuUsage(cpu);
      const graphCpu = process.cpuUsage();
      await subject.graphs["graph in memory"].commit();
      const inGraph = process.cpuUsage(graphCpu);
      const perChange = (total: number) => Number((total / (subject.counts.changes - changes)).toFixed(1));
      const expected = await rowsOf(database, select);
      report[name] = {
        ...report[name],
        [`${orders} orders: rows`]: expected.filter((row) => row[0] !== null).length,
        [`${orders}: records per change`]: perChange(subject.counts.records - records),
        [`${orders}: CPU µs per change`]: perChange(user + system),
        [`${orders}: in a graph`]: perChange(inGraph.user + inGraph.system),
      };
      const difference = loaded ?? (await judge(subject, name, expected));
      if (difference) problems.set(name, difference);
      console.log(`${name} with ${orders} orders: ${difference ?? "equal"}`);
      subject.drop(name);
    }
  }
  console.table(report);
  for (const [name, problem] of problems) console.log(`${name}: ${problem}`);
  console.log(
    `${queries.length - problems.size} of ${queries.length} queries run as views, and equal PostgreSQL under changes`,
  );
  if (problems.size > 0) process.exitCode = 1;
}
