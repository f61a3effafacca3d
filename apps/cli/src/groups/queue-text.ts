// How `moldau group describe` and `watch` show a share group.
import type { QueueSummary } from "@moldau/inspect";
import { fields, plural, showSeconds, table } from "@moldau/admin-kit";

const seconds = (figure: number | null): string | undefined => (figure === null ? undefined : showSeconds(figure));

export async function queueText(queue: QueueSummary): Promise<string> {
  const head = fields([
    ["Group", queue.groupId],
    ["Type", queue.type],
    ["State", queue.isPaused ? `${queue.state}, paused (see moldau group resume)` : queue.state],
    ["Coordinator", queue.coordinator],
    ["Members", queue.members.length],
    ["Lag", queue.lag ?? undefined],
    ["Waiting", queue.waiting ?? undefined],
    ["Running", queue.running ?? undefined],
    ["Delayed", queue.delayed ?? undefined],
    ["Oldest", seconds(queue.oldestSeconds)],
    ["Failed", failedText(queue)],
  ]);
  const parts = [head];
  if (queue.partitions.length > 0) parts.push(await partitionsOf(queue));
  if (queue.members.length > 0) parts.push(await membersOf(queue));
  const problems = [queue.deadLetterProblem, ...queue.partitions.map(({ error }) => error)];
  parts.push(...new Set(problems.filter((problem) => problem !== null)));
  return parts.join("\n\n");
}

/** The figures of one line of `moldau group watch`. */
export function queueWords(queue: QueueSummary): string[] {
  const figures = {
    lag: queue.lag ?? "-",
    waiting: queue.waiting,
    running: queue.running,
    delayed: queue.delayed,
    failed: queue.deadLetters?.records,
    oldest: seconds(queue.oldestSeconds),
  };
  return Object.entries(figures).flatMap(([name, figure]) => ((figure ?? null) === null ? [] : `${name} ${figure}`));
}

function failedText({ deadLetters, deadLettersPending, deadLetterProblem }: QueueSummary): string {
  if (deadLetters === null)
    return deadLetterProblem === null ? "not kept (no errors.deadletterqueue.topic.name)" : "unknown";
  const { topic, records } = deadLetters;
  const written = records === null ? `unknown number in ${topic}` : `${records} in ${topic}`;
  return deadLettersPending ? `${written}; ${plural(deadLettersPending, "dead letter")} not written yet` : written;
}

function partitionsOf({ partitions }: QueueSummary): Promise<string> {
  const rows = partitions.map((row) => [
    row.topic,
    row.partition,
    ...[row.startOffset, row.lag, row.waiting, row.running, row.delayed].map((figure) => figure ?? undefined),
    seconds(row.oldestSeconds),
  ]);
  return table(["TOPIC", "PARTITION", "START", "LAG", "WAITING", "RUNNING", "DELAYED", "OLDEST"], rows);
}

function membersOf({ members }: QueueSummary): Promise<string> {
  const rows = members.map(({ memberId, clientId, host, assignment }) => [
    memberId,
    clientId,
    host,
    assignment.map(({ topic, partitions }) => `${topic}:${partitions.join(",")}`).join(" ") || undefined,
  ]);
  return table(["MEMBER", "CLIENT", "HOST", "ASSIGNMENT"], rows);
}
