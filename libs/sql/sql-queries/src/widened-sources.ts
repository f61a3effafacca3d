// The columns of an undeclared topic, and the precision of a declared time, are inferred from a sample. If a query meets a record that
// does not fit them before it has sent anything, the record joins the sample, and the query starts again with the wider types.
import { isDeepStrictEqual } from "node:util";
import { materializerOf, type Query, type Source, SqlError } from "@moldau/sql";
import { InvalidRecord, resolveSources, type Session, widenedSource } from "@moldau/sql-engine";

/** Each attempt reads the topic again. */
const WIDENINGS_MAX = 8;

/** Runs a query on its sources. `canRestart` tells whether the caller has received nothing yet. */
export async function withWidenedSources(
  query: Query,
  session: Session,
  { run, canRestart }: { run(this: void, sources: Source[]): Promise<void>; canRestart(this: void): boolean },
): Promise<void> {
  const misfits: InvalidRecord["record"][] = [];
  let cause: InvalidRecord | undefined;
  const { ports } = session;
  const sample: typeof ports.topics.sample = async (topic, end) => [
    ...(await ports.topics.sample(topic, end)),
    ...misfits.filter((record) => record.topic === topic),
  ];
  const sampling = { ...session, ports: { ...ports, topics: { ...ports.topics, sample } } };
  for (let sources = await resolveSources(query, session); ;) {
    try {
      return await run(sources);
    } catch (error) {
      // The query may not apply to the wider types, as a SUM to text. The record is then the cause.
      if (cause && error instanceof SqlError && error.position) throw cause;
      if (!(error instanceof InvalidRecord) || !canRestart() || misfits.length === WIDENINGS_MAX) throw error;
      cause = error;
      misfits.push(error.record);
      const resolved = await resolveSources(query, sampling);
      // The rows of a query's table are read from its state, which has the types of the catalog.
      const widen = (each: Source) =>
        materializerOf(session.catalog, each.name) ? each : widenedSource(each, sampling.ports);
      const widened = await Promise.all(resolved.map(async (each) => widen(each)));
      if (isDeepStrictEqual(widened, sources)) throw error;
      sources = widened;
    }
  }
}
