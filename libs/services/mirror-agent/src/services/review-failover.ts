import { hasCode, KafkaError } from "@moldau/base";
import { topicsOfMirror } from "@moldau/metadata";
import { buildBatch } from "@moldau/record-batch";
import { within } from "@moldau/timers";
import { noteOf, rebuildsText, reviewWorkloads } from "@moldau/workloads";
import { calls } from "../calls";
import type { OffsetHistory } from "../groups/offset-history";
import type { Session } from "../session";
import { succeeded } from "../supervise/compare-logs";
import { describeFailedOver } from "./failed-over-cluster";

/** A partition without a leader delays the other workloads this long. */
const SEAL_WAIT_MS = 20_000;
const TIMEOUT_MS = 10_000;
/** A source that does not respond delays the connectors this long. */
const SOURCE_WAIT_MS = 5_000;
const REHEARSAL_NOTE =
  "The connectors are stopped, because the source still responds, and its connectors may write to the same systems. Resume them only if this is no rehearsal.";

/** Stops the workloads that may disagree with their topics after a failover, and releases the others. It can be repeated. */
export async function reviewFailover(session: Session, history: OffsetHistory): Promise<void> {
  const { local, name, mirror } = session;
  if (!mirror.awaitsReview) return;
  const timestamp = local.context.clock.nowMs();
  const isSealing = topicsOfMirror(local.image, name).some(({ mirrored }) => mirrored.state === "sealing");
  if (isSealing && timestamp < mirror.endedMs! + SEAL_WAIT_MS) return;
  const cluster = { ...(await describeFailedOver(session, history)), isTakeover: true };
  const review = (isRehearsal: boolean) => reviewWorkloads({ ...cluster, isRehearsal });
  const ofLoss = await review(false);
  const startsConnectors = ofLoss.workloads.some(({ kind, isStopped }) => kind === "connector" && !isStopped);
  const isRehearsal = startsConnectors && (await responds(session));
  const { workloads, rebuilds, notes, appends, markers } = isRehearsal ? await review(true) : ofLoss;
  if (isRehearsal) notes.push(REHEARSAL_NOTE);

  for (const [topic, texts] of appends) {
    const records = buildBatch({
      records: texts.map(({ key, value }) => ({ key: Buffer.from(key), value: Buffer.from(value!), timestamp })),
    });
    const topicData = [
      { name: topic, topicId: local.image.topicsByName.get(topic)!.id, partitionData: [{ index: 0, records }] },
    ];
    const { responses } = await local.request(calls.produce, { acks: -1, timeoutMs: TIMEOUT_MS, topicData });
    succeeded(responses[0]?.partitionResponses[0]);
  }
  for (const marker of markers) {
    const topics = [{ name: marker, numPartitions: 1, replicationFactor: 1 }];
    const [result] = (await local.request(calls.createTopics, { topics, timeoutMs: TIMEOUT_MS })).topics;
    if (result?.errorCode !== KafkaError.TOPIC_ALREADY_EXISTS) succeeded(result);
  }
  const text = [...workloads.map(noteOf), ...notes].join("\n") + rebuildsText(rebuilds);
  await local.change(name, { kind: "reviewed", review: { workloads, text } });
}

/** A source that rejects the mirror's password still runs. */
function responds({ source }: Session): Promise<boolean> {
  const request = source.refresh([]).then(
    () => true,
    (error: unknown) => hasCode(error, KafkaError.SASL_AUTHENTICATION_FAILED),
  );
  return within(SOURCE_WAIT_MS, request, false);
}
