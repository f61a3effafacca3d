import { hasCode, KafkaError } from "@moldau/base";
import type { MirrorAgent, NewTopic } from "@moldau/host";
import { isPromoted, writesOffsetsBack } from "@moldau/metadata";
import { selectsTopic } from "@moldau/mirror";
import { sleep } from "@moldau/timers";
import { messageOf } from "../mirror-error";
import type { Session } from "../session";
import { SOURCE_TIMEOUT_MS } from "../source/source";
import { readSourceTopics } from "../supervise/source-topics";

const RETRY_MS = 100;

/**
 * During a cut-over, writes go to the source, so a topic that a client creates here is created there, and then mirrored.
 * Returns undefined if the topic is to be created locally instead. That includes names that begin with `_`, because services
 * keep their topics in the cluster in which they run.
 */
export async function createAtSource(
  sessions: readonly Session[],
  topic: NewTopic,
): ReturnType<MirrorAgent["createTopic"]> {
  const { name } = topic;
  const isForwarded = ({ mirror }: Session) =>
    writesOffsetsBack(mirror) &&
    selectsTopic(mirror.options, name) &&
    !(mirror.promotion?.state === "done" && isPromoted(mirror, name));
  const session = name.startsWith("_") ? undefined : sessions.find(isForwarded);
  // A promotion is about to end the forwarding, so the request waits for its outcome.
  while (session?.mirror.phase === "draining" && !session.signal.aborted) await sleep(RETRY_MS);
  if (session === undefined || !isForwarded(session)) return undefined;
  try {
    const errorCode = await create(session, topic);
    if (errorCode === undefined) return undefined;
    await addCopy(session, name);
    return { errorCode, errorMessage: errorCode === KafkaError.NONE ? null : `Topic '${name}' already exists.` };
  } catch (error) {
    const { code } = error as { code?: unknown };
    return {
      errorCode: typeof code === "number" && code > 0 ? code : KafkaError.REQUEST_TIMED_OUT,
      errorMessage: `The source of mirror ${session.name} has not created the topic: ${messageOf(error)}`,
    };
  }
}

/** Returns undefined if the mirror's user may not create it. The status then reports a topic that only this cluster has. */
async function create(
  { source }: Session,
  { name, numPartitions, replicationFactor, configs }: NewTopic,
): Promise<number | undefined> {
  if ((await source.refresh([name]))[0]?.errorCode === KafkaError.NONE) return KafkaError.TOPIC_ALREADY_EXISTS;
  const { nodes } = await source.admin.describeCluster();
  try {
    await source.admin.createTopic({
      name,
      partitions: numPartitions,
      replicationFactor: Math.min(replicationFactor, nodes.length),
      configs: Object.fromEntries(configs.flatMap(({ name, value }) => (value === null ? [] : [[name, value]]))),
    });
    return KafkaError.NONE;
  } catch (error) {
    if (hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED)) return undefined;
    if (hasCode(error, KafkaError.TOPIC_ALREADY_EXISTS)) return KafkaError.TOPIC_ALREADY_EXISTS;
    throw error;
  }
}

/** The source's brokers learn of the topic with a delay, and the supervisor may add it first. */
async function addCopy({ source, local, name: mirror, signal }: Session, name: string): Promise<void> {
  const { clock } = local.context;
  const endMs = clock.monotonicMs() + SOURCE_TIMEOUT_MS;
  while (clock.monotonicMs() < endMs && !signal.aborted) {
    await source.refresh([name]);
    const [topic] = (await readSourceTopics(source, local, [name])).topics;
    if (topic) await local.change(mirror, { kind: "add-topic", topic }).catch(() => undefined);
    if (local.image.topicsByName.has(name)) return;
    await sleep(RETRY_MS, { signal });
  }
  throw new Error("its copy did not appear in time");
}
