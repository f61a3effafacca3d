// After a restore or a failover, the offsets, state and output of a persistent SQL query may come from different moments. This
// file pauses such queries and those that depend on them, and provides a script that rebuilds them. The restored command topic
// decides which queries exist, because their workload records may have been saved at another time.

import { shellWord } from "@moldau/base";
import { stateTopicsByApplication } from "@moldau/extensions";
import { disagreementOf } from "./applications";
import type { Findings } from "./findings";
import { type Reading, scan } from "./reading";
import type { RestoredContents, TextRecord } from "./restored-cluster";
import type { Problems, RestoredQueries } from "./restored-queries";
import { COMMAND_TOPIC } from "./service-topics";

/**
 * Reviews the queries in one command topic, adds the results to `findings`, and returns the ids of the reviewed groups. If the
 * topic is unreadable, it returns none, so that the groups are reviewed as streams applications.
 */
export function* reviewQueries(
  cluster: RestoredContents,
  topic: string,
  findings: Findings,
): Reading<readonly string[]> {
  const records: TextRecord[] = [];
  yield* scan(topic, (record) => void records.push(record));
  // The caller of this generator parses the commands, because a core cannot load the SQL engine. It passes the queries to
  // `receive`, or else a text that says why it could not.
  let service = "was not read" as RestoredQueries | string;
  yield { kind: "queries", records, receive: (result) => (service = result) };
  if (typeof service === "string") {
    findings.notes.push(`The queries of ${topic} are checked as streams applications, because that topic ${service}.`);
    return [];
  }
  const problems = problemsOf(cluster, service);
  for (const { name, isPaused, resumeStatement } of service.queries) {
    const problem = problems.get(name);
    const isStopped = problem !== undefined || isPaused;
    findings.workloads.push({
      kind: "query",
      name,
      isStopped,
      problem,
      repair: problem && "run the script at the end of the report with `moldau sql -f`",
      resume: isStopped ? `moldau sql -e ${shellWord(resumeStatement)}` : undefined,
    });
  }
  const pauses = service.pauseRecords(problems);
  const serviceId = COMMAND_TOPIC.exec(topic)?.[1] ?? topic;
  if (pauses.length > 0) findings.appends.set(topic, pauses);
  if (problems.size > 0) findings.rebuilds.push({ serviceId, script: service.rebuildScript(serviceId, problems) });
  return service.groupIds;
}

function problemsOf({ topics, groups, records }: RestoredContents, { queries, groupIds }: RestoredQueries): Problems {
  const state = stateTopicsByApplication(topics.keys(), { records, isGroup: (id) => groupIds.includes(id) });
  const problems = new Map<string, string>();
  for (const { name, groupId, outputs } of queries) {
    const written = [...outputs, ...(state.get(groupId) ?? [])].flatMap((topic) => topics.get(topic) ?? []);
    const problem = disagreementOf(groups.get(groupId), written);
    if (problem !== undefined) problems.set(name, problem);
  }
  // The loop also visits the entries that it adds.
  for (const broken of problems.keys()) {
    for (const { name, dependencies } of queries)
      if (!problems.has(name) && dependencies.includes(broken)) problems.set(name, `it depends on ${broken}`);
  }
  return problems;
}
