// Turns a consumer group, a streams application or a job queue into a stage: a node in the graph of the cluster's pipeline,
// with a state such as `stuck` or `behind`. The stored workload record of a group, if it has one, tells whether it is meant to
// be running.

import { countText, isTrue } from "@moldau/base";
import { isRepartitionTopic, type WorkloadId, type WorkloadRecord } from "@moldau/extensions";
import { finding, incidentIdOf } from "@moldau/problems";
import type { GroupFacts } from "./pipeline-facts";
import { mark, newStage, type Stage, sumOf } from "./stage";

/** A group counts as unattended after this long without members. A restart of all members takes less time. */
const UNATTENDED_SECONDS = 30;
/** The threshold of the alerts MoldauConsumerBehind and MoldauQueueBehind. */
export const BEHIND_SECONDS = 300;
/** Four times the longest default commit interval. */
const STALLED_SECONDS = 120;
/** A queue is reported when its backlog has used this share of the topic's retention. */
const RETENTION_USED_MAX = 0.5;

export interface GroupSurroundings {
  topicRates: ReadonlyMap<string, number>;
  failedJobs: ReadonlyMap<string, number>;
  lostJobs: ReadonlyMap<string, number>;
  /** Whether a working Connect worker reports its connectors. */
  knowsConnectors: boolean;
  configOf(groupId: string): ReadonlyMap<string, string>;
  recordOf(workload: WorkloadId): WorkloadRecord | undefined;
}

export function groupStage(group: GroupFacts, surroundings: GroupSurroundings): Stage {
  const { groupId, members, lagSeconds } = group;
  const workload = { kind: group.kind === "queue" ? "queue" : "streams", name: groupId } as const;
  const record = surroundings.recordOf(workload);
  const kind = group.kind === workload.kind || (record && record.target !== "retired") ? workload.kind : "group";
  const stage = newStage(kind, groupId, { type: "group", name: groupId });
  const { view } = stage;
  stage.check = ({ queue: "queues", streams: "streams", group: "consumers" } as const)[kind];
  stage.clientIds = [...group.clientIds, groupId];
  view.detail = countText(members, kind === "queue" ? "worker" : "member");
  stage.workload = workload;
  view.reads = [...group.topics, ...(record?.inputs ?? [])];
  view.writes = [...(record?.outputs ?? [])];
  view.lagSeconds = lagSeconds;
  // Commits come in bursts, so the rate of the input is the better estimate while a group keeps up.
  const keepsUp = members > 0 && (lagSeconds ?? 0) < UNATTENDED_SECONDS;
  const inputs = group.topics.filter((topic) => kind !== "streams" || !isRepartitionTopic(topic));
  view.rate = keepsUp ? sumOf(inputs, (topic) => surroundings.topicRates.get(topic) ?? 0) : group.rate;
  const target = members > 0 ? "running" : (record?.target ?? "running");
  // A program that has stopped cleanly may run on a schedule.
  const severity = { isMild: target !== "running" };
  if (target === "retired") mark(stage, "paused", `${groupId} is retired`);
  else if (kind === "queue") judgeQueue(stage, group, surroundings, severity);
  else if (kind === "streams") judgeProgress(stage, group, `streams application ${groupId}`, severity);
  else if (members === 0 && surroundings.knowsConnectors && groupId.startsWith("connect-")) judgeLeftover(stage);
  // Many consumers run only now and then, and their groups outlive them.
  else judgeProgress(stage, group, `group ${groupId}`, { isMild: true });
  if (view.state === "stuck" && members === 0) view.rate = 0;
  return stage;
}

/** `isMild` lowers the finding about a stuck stage to a warning. */
type Severity = { isMild: boolean };

/** Marks a stage as stuck or behind, by the age of its oldest unprocessed record and by how long its offsets have not moved. */
export function judgeProgress(stage: Stage, group: GroupFacts, title: string, { isMild }: Severity): void {
  const seconds = group.lagSeconds ?? 0;
  // An application may commit without joining its group.
  const stuckSeconds = Math.min(seconds, group.stillSeconds);
  if (group.members === 0 && stuckSeconds > UNATTENDED_SECONDS)
    mark(stage, "stuck", finding("input-unattended", { title, seconds, isMild }));
  else if (stuckSeconds > STALLED_SECONDS) mark(stage, "stuck", finding("commits-stalled", { title, seconds, isMild }));
  else if (seconds > BEHIND_SECONDS) mark(stage, "behind", finding("reader-behind", { title, seconds }));
}

/** A deleted sink leaves its offsets. They matter only when their lag is about to raise MoldauConsumerBehind. */
function judgeLeftover(stage: Stage): void {
  const found = finding("group-left-over", { groupId: stage.view.name });
  mark(stage, "paused", (stage.view.lagSeconds ?? 0) > BEHIND_SECONDS ? found : found.message);
}

/** Marks a queue with the first problem that applies, in the order of urgency. */
function judgeQueue(stage: Stage, group: GroupFacts, surroundings: GroupSurroundings, { isMild }: Severity): void {
  const { groupId, members, deadLettersPending, retentionUsed } = group;
  const config = surroundings.configOf(groupId);
  const deadLetterTopic = config.get("errors.deadletterqueue.topic.name");
  if (deadLetterTopic) stage.view.writes.push(deadLetterTopic);
  stage.view.errors = surroundings.failedJobs.get(groupId) ?? 0;

  const title = `queue ${groupId}`;
  // An incident reports the same loss, and can be acknowledged.
  const hasIncident = surroundings
    .recordOf(stage.workload!)
    ?.incidents.some(({ key }) => incidentIdOf(key) === "lost-jobs");
  const lost = hasIncident ? 0 : (surroundings.lostJobs.get(groupId) ?? 0);
  // The configured delivery delay does not count as lag.
  const seconds = (group.lagSeconds ?? 0) - Number(config.get("moldau.share.delivery.delay.ms") ?? 0) / 1000;
  const isPaused = isTrue(config.get("moldau.share.paused"));
  const backlog = { title, jobs: group.lag ?? 0, seconds: group.waitedSeconds ?? seconds };
  const waitedSeconds = group.lag && !isPaused ? backlog.seconds : 0;
  if (members === 0 && waitedSeconds > UNATTENDED_SECONDS)
    mark(stage, "stuck", finding("queue-unattended", { isMild, ...backlog }));
  else if (deadLettersPending > 0 && Math.min(seconds, group.stillSeconds) > UNATTENDED_SECONDS)
    mark(stage, "stuck", finding("queue-blocked", { title, count: deadLettersPending }));
  else if (lost > 0) mark(stage, "incident", finding("queue-lost-jobs", { title, count: lost }));
  else if (retentionUsed > RETENTION_USED_MAX)
    mark(stage, "behind", finding("queue-near-retention", { title, share: retentionUsed }));
  else if (waitedSeconds > BEHIND_SECONDS) mark(stage, "behind", finding("queue-behind", backlog));
  else if (isPaused) stage.view.state = "paused";
}
