// Consumer groups, streams applications and job queues as stages.
import { countText, durationText } from "@moldau/base";
import { isRepartitionTopic, type WorkloadId, type WorkloadRecord } from "@moldau/extensions";
import type { GroupFacts } from "@moldau/host";
import { mark, newStage, type Stage, sumOf } from "./stage";

/** A restart of all members takes less time. */
const UNATTENDED_SECONDS = 30;
/** The threshold of the alerts MoldauConsumerBehind and MoldauQueueBehind. */
export const BEHIND_SECONDS = 300;
/** Four times the longest default commit interval. */
const STALLED_SECONDS = 120;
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

export function groupStage(group: GroupFacts, around: GroupSurroundings): Stage {
  const { groupId, members, lagSeconds } = group;
  const workload = { kind: group.kind === "queue" ? "queue" : "streams", name: groupId } as const;
  const record = around.recordOf(workload);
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
  view.rate = keepsUp ? sumOf(inputs, (topic) => around.topicRates.get(topic) ?? 0) : group.rate;
  const target = members > 0 ? "running" : (record?.target ?? "running");
  // A program that has stopped cleanly may run on a schedule.
  const level = target === "running" ? "degraded" : "warning";
  if (target === "retired") mark(stage, "paused", undefined, `${groupId} is retired`);
  else if (kind === "queue") judgeQueue(stage, group, around, level);
  else if (kind === "streams") judgeProgress(stage, group, `streams application ${groupId}`, level);
  else if (members === 0 && around.knowsConnectors && groupId.startsWith("connect-")) judgeLeftover(stage);
  // Many consumers run only now and then, and their groups outlive them.
  else judgeProgress(stage, group, `group ${groupId}`, "warning");
  if (view.state === "stuck" && members === 0) view.rate = 0;
  return stage;
}

/** `level` applies if the stage is stuck. */
export function judgeProgress(stage: Stage, group: GroupFacts, title: string, level: Stage["level"]): void {
  const seconds = group.lagSeconds ?? 0;
  const age = durationText(1000 * seconds);
  // An application may commit without joining its group.
  const stuckSeconds = Math.min(seconds, group.stillSeconds);
  if (group.members === 0 && stuckSeconds > UNATTENDED_SECONDS)
    mark(stage, "stuck", level, `${title} is not running, and its input has waited for ${age}`);
  else if (stuckSeconds > STALLED_SECONDS)
    mark(stage, "stuck", level, `${title} commits nothing, and its input has waited for ${age}`);
  else if (seconds > BEHIND_SECONDS) mark(stage, "behind", "warning", `${title} is ${age} behind`);
}

/** A deleted sink leaves its offsets. They matter only when their lag is about to raise MoldauConsumerBehind. */
function judgeLeftover(stage: Stage): void {
  const level = (stage.view.lagSeconds ?? 0) > BEHIND_SECONDS ? "warning" : undefined;
  mark(stage, "paused", level, `group ${stage.view.name} belongs to no connector; moldau group delete removes it`);
}

/** `level` applies if jobs wait without a worker. */
function judgeQueue(stage: Stage, group: GroupFacts, around: GroupSurroundings, level: Stage["level"]): void {
  const { groupId, members, deadLettersPending, retentionUsed } = group;
  const config = around.configOf(groupId);
  const deadLetterTopic = config.get("errors.deadletterqueue.topic.name");
  if (deadLetterTopic) stage.view.writes.push(deadLetterTopic);
  stage.view.errors = around.failedJobs.get(groupId) ?? 0;

  const title = `queue ${groupId}`;
  // An incident reports the same loss, and can be acknowledged.
  const hasIncident = around.recordOf(stage.workload!)?.incidents.some(({ key }) => key.startsWith("lost-jobs:"));
  const lost = hasIncident ? 0 : (around.lostJobs.get(groupId) ?? 0);
  const seconds = (group.lagSeconds ?? 0) - Number(config.get("moldau.share.delivery.delay.ms") ?? 0) / 1000;
  const isPaused = config.get("moldau.share.paused") === "true";
  const waitedSeconds = group.lag && !isPaused ? seconds : 0;
  const backlog = `${countText(group.lag ?? 0, "job is", "jobs are")} waiting, the oldest for ${durationText(1000 * seconds)}`;
  if (members === 0 && waitedSeconds > UNATTENDED_SECONDS)
    mark(stage, "stuck", level, `${title} has no workers, and ${backlog}`);
  else if (deadLettersPending > 0 && Math.min(seconds, group.stillSeconds) > UNATTENDED_SECONDS)
    mark(stage, "stuck", "degraded", `${title} cannot write ${countText(deadLettersPending, "dead letter")}`);
  else if (lost > 0)
    mark(stage, "failed", "warning", `${title} has lost ${countText(lost, "unfinished job")} to retention or deletion`);
  else if (retentionUsed > RETENTION_USED_MAX)
    mark(
      stage,
      "behind",
      "warning",
      `a job of ${title} has used ${Math.round(100 * retentionUsed)} % of its retention`,
    );
  else if (waitedSeconds > BEHIND_SECONDS) mark(stage, "behind", "warning", `${title} is behind: ${backlog}`);
  else if (isPaused) stage.view.state = "paused";
}
