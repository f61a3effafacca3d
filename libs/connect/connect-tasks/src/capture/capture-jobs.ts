// The worker's jobs for a capture that need no running task: choosing its format, and removing it. A capture is a source
// connector that keeps one compacted topic equal to each table of a database. It also writes commit marks, records that list
// its topics and their end offsets, to a further topic.
import { hasCode, KafkaError } from "@moldau/base";
import type { SourceConnector } from "@moldau/connect";
import type { CaptureFormat } from "@moldau/extensions";
import type { CaptureRemoval, RemovalRequest } from "../api";
import type { Connector } from "../connector/connector";
import { messageOf, sentence, unlessForbidden } from "../connector/failures";
import { partitionsOf, rangesOf, readRanges } from "../connector/topics";
import { resetOffsets } from "../jobs/offsets";
import { withinTimeLimit } from "../jobs/task-configs";
import { lastMark, marksTopicOf } from "./capture-topics";

/** The first byte of a key or value in the schema registry's wire format. */
const REGISTRY_MAGIC_BYTE = 0;

/** The format of the records that an earlier connector has left under the same prefix. */
export async function formatInTopics({
  admin,
  clients,
  context,
  scope,
}: Connector): Promise<CaptureFormat | undefined> {
  const prefix = `${context.config["topic.prefix"] as string}${context.config["topic.delimiter"] as string}`;
  for (const { name } of (await admin.listTopics()).filter((each) => each.name.startsWith(prefix))) {
    const ranges = await rangesOf(admin, await partitionsOf(admin, name), "read_committed");
    for await (const [record] of readRanges(clients.consumer, ranges, scope.signal))
      return (record!.key ?? record!.value)?.[0] === REGISTRY_MAGIC_BYTE ? "avro" : "json";
  }
  return undefined;
}

/**
 * Removes what a capture has created. Each step can be repeated, because the topic of commit marks, which list the topics, is
 * deleted last.
 */
export async function removeCapture(connector: Connector, request: RemovalRequest): Promise<CaptureRemoval> {
  const { admin, context, scope } = connector;
  const plugin = connector.plugin as SourceConnector;
  const warnings: string[] = [];
  const released = await withinTimeLimit(scope, () => plugin.release!(context)).catch((error: unknown) => {
    if (!request.isForced || scope.isStopping) throw error;
    warnings.push(`What the capture has created in its database remains. ${sentence(messageOf(error))}`);
    return [];
  });
  await resetOffsets(connector);
  const marksTopic = marksTopicOf(connector);
  // The spread turns a missing mark into an empty object, so undefined means that the topic may not be read.
  const mark = await unlessForbidden(lastMark(connector).then((last) => ({ ...last })));
  const listed = [...Object.keys(mark?.offsets ?? {}), ...request.usedTopics];
  const prefix = context.config["topic.prefix"] as string;
  // The worker also counts the topics that a connector shares, such as that of its dead letters.
  const own = new Set(listed.filter((name) => name !== marksTopic && name.startsWith(prefix)));
  own.delete(connector.common["errors.deadletterqueue.topic.name"]);
  const topics: string[] = [];
  const deletedFirst = request.keepsTopics ? [] : [...own].sort();
  const deletedLast = mark ? [marksTopic] : [];
  for (const names of [deletedFirst, deletedLast]) {
    for (const { name, error } of names.length > 0 ? await admin.deleteTopics(names) : []) {
      if (error === null) topics.push(name);
      else if (!hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) throw error;
    }
  }
  return { released, topics, warnings };
}
