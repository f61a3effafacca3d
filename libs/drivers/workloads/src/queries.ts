// Pauses the persistent queries that may disagree with their topics. records.ts of the SQL server defines the topic's format.
import { applyCommand, type Command, EMPTY_CATALOG, type PersistentQuery, quoteName, quoteString } from "@moldau/sql";
import { disagreementOf, isStreamsTopic } from "./applications";
import { type Findings, shellWord } from "./findings";
import { fieldsOf, type RestoredCluster, type TextRecord } from "./restored-cluster";
import { COMMAND_TOPIC } from "./service-topics";

interface StoredQuery extends PersistentQuery {
  readonly applicationId: string;
}

/** Returns the application ids of all queries that the topic has ever started. */
export async function reviewQueries(cluster: RestoredCluster, topic: string, findings: Findings): Promise<Set<string>> {
  const { queries, applicationIds, nextSequence } = await replay(cluster.read(topic));
  const problems = new Map<StoredQuery, string>();
  for (const query of queries) {
    const { applicationId, kind, sink } = query;
    const written = [...cluster.topics.values()].filter(({ name }) =>
      name === sink.topic ? kind !== "SOURCE" : name.startsWith(`${applicationId}-`) && isStreamsTopic(name),
    );
    const problem = disagreementOf(cluster.groups.get(applicationId), written);
    if (problem !== undefined) problems.set(query, problem);
  }
  // The loop also visits the entries that it adds.
  for (const broken of problems.keys()) {
    for (const query of queries) {
      if (!problems.has(query) && dependsOn(query, broken)) problems.set(query, `it depends on ${broken.id}`);
    }
  }
  for (const query of queries) {
    const problem = problems.get(query);
    const isStopped = problem !== undefined || query.isPaused;
    findings.workloads.push({
      kind: "query",
      name: query.id,
      isStopped,
      problem,
      repair: problem && "run the script at the end of the report with `moldau sql -f`",
      resume: isStopped ? `moldau sql -e ${shellWord(`RESUME ${quoteName(query.id)}`)}` : undefined,
    });
  }
  const broken = queries.filter((query) => problems.has(query));
  const pauses = broken
    .filter(({ isPaused }) => !isPaused)
    .map((query, index) => pauseRecord(query.id, { problem: problems.get(query)!, sequence: nextSequence + index }));
  const serviceId = COMMAND_TOPIC.exec(topic)![1]!;
  if (pauses.length > 0) findings.appends.set(topic, pauses);
  if (broken.length > 0) findings.rebuilds.push({ serviceId, script: rebuildScript(serviceId, broken) });
  return applicationIds;
}

async function replay(records: AsyncIterable<TextRecord>) {
  let catalog = EMPTY_CATALOG;
  let nextSequence = 0;
  const applicationIds = new Set<string>();
  const byQuery = new Map<string, string>();
  for await (const { key, value } of records) {
    const { sequence, command, applicationId } = fieldsOf(value);
    if (!key.startsWith("command/") || sequence !== nextSequence) continue;
    nextSequence++;
    try {
      const applied = applyCommand(catalog, command as Command);
      catalog = applied.catalog;
      if (applied.started) applicationIds.add(applicationId as string);
      if (applied.started) byQuery.set(applied.started.id, applicationId as string);
    } catch {
      // The servers also skip a command that does not apply.
    }
  }
  const queries = [...catalog.queries.values()].map((query) => ({ applicationId: byQuery.get(query.id)!, ...query }));
  return { queries, applicationIds, nextSequence };
}

/** Whether rebuilding `broken` replaces something that `query` reads or writes. */
function dependsOn(query: PersistentQuery, { kind, sink }: PersistentQuery): boolean {
  return [query.sink, ...query.sources].some(({ name, topic }) =>
    kind === "SOURCE" ? name === sink.name : topic === sink.topic,
  );
}

/** Pull queries on the query's table fail with the reason. */
function pauseRecord(queryId: string, { problem, sequence }: { problem: string; sequence: number }): TextRecord {
  const command: Command = {
    kind: "controlQuery",
    action: "PAUSE",
    queryId,
    reason: `a restore found that ${problem}`,
    version: 1,
    statement: `PAUSE ${quoteName(queryId)};`,
  };
  return {
    key: `command/${sequence}/restore`,
    value: JSON.stringify({ version: 1, sequence, commandId: `pause/${queryId}/execute`, command }),
  };
}

/** The queries are in the order of their creation, so each follows those that it reads. */
function rebuildScript(serviceId: string, queries: readonly PersistentQuery[]): string {
  const removals = queries.toReversed().flatMap(({ kind, id, sink }) => {
    if (kind !== "INSERT")
      return `DROP ${sink.kind} ${quoteName(sink.name)}${kind === "CREATE" ? " DELETE TOPIC" : ""};`;
    const isRecreated = queries.some((other) => other.kind === "CREATE" && other.sink.topic === sink.topic);
    const warning = `-- Delete the records of ${sink.topic} first, or the new query repeats them.`;
    return [...(isRecreated ? [] : [warning]), `TERMINATE ${quoteName(id)};`];
  });
  const creations = queries.flatMap(({ statement, properties }) => {
    const own = Object.entries(properties).filter(([name]) => name !== "auto.offset.reset");
    return [
      ...own.map(([name, value]) => `SET ${quoteString(name)}=${quoteString(value)};`),
      statement.trimEnd().endsWith(";") ? statement : `${statement}\n;`,
      ...own.map(([name]) => `UNSET ${quoteString(name)};`),
    ];
  });
  return [
    `-- Recomputes the paused queries of the SQL service ${serviceId}. Results whose input no longer exists are lost.`,
    ...removals,
    "SET 'auto.offset.reset'='earliest';",
    ...creations,
  ].join("\n");
}
