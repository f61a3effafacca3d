// Pauses the persistent queries that may disagree with their topics. The restored command topic decides which queries
// exist, because their workload records may have been saved at another time.
import { shellWord } from "@moldau/base";
import { stateTopicsByApplication } from "@moldau/extensions";
import { disagreementOf } from "./applications";
import type { Findings } from "./findings";
import { type Reading, scan } from "./reading";
import type { RestoredContents, TextRecord } from "./restored-cluster";
import type { Problems, RestoredQueries } from "./restored-queries";
import { COMMAND_TOPIC } from "./service-topics";

/** Returns the groups that it has reviewed. Those of an unreadable topic are left to the review of applications. */
export function* reviewQueries(
  cluster: RestoredContents,
  topic: string,
  findings: Findings,
): Reading<readonly string[]> {
  const records: TextRecord[] = [];
  yield* scan(topic, (record) => void records.push(record));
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
