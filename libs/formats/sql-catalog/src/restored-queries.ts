// After a cluster is restored from its bucket, the state of a persistent query may no longer match its topics. This file
// replays a SQL service's command topic to list its queries. For those in which the restore finds a problem, it produces the
// command records that pause them, and a SQL script that recomputes them.

import { DIALECT, EMPTY_CATALOG, type PersistentQuery } from "./catalog";
import { applyCommand, commandOf } from "./command";
import { type LoggedCommand, loggedCommand, whyUnreadable } from "./command-log";
import { quoteName, quoteString } from "./quoting";

type Records = readonly { readonly key: string; readonly value: string | null }[];

/**
 * Returns the queries in the form of `RestoredQueries` (package `workloads`), or a message if a record is unreadable. In the
 * returned functions, `problems` maps the id of each affected query to a description of its problem.
 */
export function readRestoredQueries(records: Records) {
  const replayed = replay(records);
  if (typeof replayed === "string") return replayed;
  const { queries, started, sequence } = replayed;
  const groups = new Map(started);
  return {
    groupIds: started.map(([, groupId]) => groupId),
    queries: queries.map((query) => ({
      name: query.id,
      groupId: groups.get(query.id)!,
      outputs: query.kind === "SOURCE" ? [] : [query.sink.topic],
      dependencies: queries.filter((other) => dependsOn(query, other)).map(({ id }) => id),
      isPaused: query.isPaused,
      resumeStatement: `RESUME ${quoteName(query.id)}`,
    })),
    pauseRecords: (problems: ReadonlyMap<string, string>) =>
      queries
        .filter(({ id, isPaused }) => problems.has(id) && !isPaused)
        .map(({ id }, index) => pauseRecord(id, { problem: problems.get(id)!, sequence: sequence + 1 + index })),
    rebuildScript: (serviceId: string, problems: ReadonlyMap<string, string>) =>
      rebuildScript(
        serviceId,
        queries.filter(({ id }) => problems.has(id)),
      ),
  };
}

/** Applies the commands as a server does. A record that does not have the next sequence number is skipped. */
function replay(records: Records) {
  let catalog = EMPTY_CATALOG;
  let sequence = -1;
  const started: [queryId: string, groupId: string][] = [];
  for (const { key, value } of records) {
    if (!key.startsWith("command/") || value === null) continue;
    try {
      const record = JSON.parse(value) as LoggedCommand;
      const problem = whyUnreadable(record, sequence);
      if (problem !== undefined) return problem;
      if (record.sequence !== sequence + 1) continue;
      sequence++;
      const applied = applyCommand(catalog, record.command);
      catalog = applied.catalog;
      if (applied.started) started.push([applied.started.id, record.applicationId!]);
    } catch {
      // The servers also skip a command that does not apply.
    }
  }
  return { queries: [...catalog.queries.values()], started, sequence };
}

/** Whether rebuilding the second query replaces something that `query` reads or writes. */
function dependsOn(query: PersistentQuery, { kind, sink }: PersistentQuery): boolean {
  return [query.sink, ...query.sources].some(({ name, topic }) =>
    kind === "SOURCE" ? name === sink.name : topic === sink.topic,
  );
}

/** Pull queries on the query's table fail with the reason. */
function pauseRecord(queryId: string, { problem, sequence }: { problem: string; sequence: number }) {
  const reason = `a restore found that ${problem}`;
  const command = commandOf({ kind: "controlQuery", action: "PAUSE", queryId, reason }, `PAUSE ${quoteName(queryId)};`);
  return loggedCommand({ sequence, commandId: `pause/${queryId}/execute`, command }, "restore");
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
  const creations = queries.flatMap(({ statement, properties, dialect, kind }) => {
    const settings = dialect || kind === "SOURCE" ? properties : { ...properties, [DIALECT]: "ksql" };
    const own = Object.entries(settings).filter(([name]) => name !== "auto.offset.reset");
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
