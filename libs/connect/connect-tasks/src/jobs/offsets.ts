// Lists, alters and resets a connector's offsets (KIP-875). A sink's offsets are those of its consumer group. A source's are in
// the offsets topic, together with entries of its internal state (`isState`), which this API hides.
import { hasCode, KafkaError } from "@moldau/base";
import {
  ConfigError,
  isStruct,
  type Position,
  type SourceConnector,
  type TopicPartition,
  type Value,
} from "@moldau/connect";
import type { ConnectorOffset } from "../api";
import { type Connector, isSource } from "../connector/connector";
import { rangesOf } from "../connector/topics";
import { isState, OffsetStore } from "../source/offset-store";
import { withinTimeLimit } from "./task-configs";

const GROUP_IN_USE = [KafkaError.UNKNOWN_MEMBER_ID, KafkaError.NON_EMPTY_GROUP, KafkaError.GROUP_SUBSCRIBED_TO_TOPIC];
/** A task that was stopped by force stays in its group until its session expires. */
const LEAVE_WAIT = { attempts: 30, pauseMs: 500 };

export async function listOffsets(connector: Connector): Promise<ConnectorOffset[]> {
  if (isSource(connector)) {
    const stored = (await new OffsetStore(connector).load()).list().filter((each) => !isState(each));
    return stored.map(({ partition, offset }) => ({ partition, offset: offset && withoutState(offset) }));
  }
  const committed = await connector.admin.committedOffsets(connector.clients.consumer.groupId);
  return committed
    .filter(({ offset }) => offset >= 0)
    .map(({ topic, partition, offset }) => ({
      partition: { kafka_partition: partition, kafka_topic: topic },
      offset: { kafka_offset: offset },
    }));
}

function withoutState(offset: Position): Position {
  return Object.fromEntries(Object.entries(offset).filter(([name]) => name !== "__state"));
}

export async function alterOffsets(connector: Connector, given: unknown): Promise<void> {
  const offsets = readOffsets(given);
  if (isSource(connector)) return alterSource(connector, await new OffsetStore(connector).load(), offsets);
  const { admin, clients } = connector;
  const positions = offsets.map(sinkPositionOf);
  const changes = positions.flatMap(({ offset, ...partition }) => (offset === null ? [] : { ...partition, offset }));
  const deletions = positions.filter(({ offset }) => offset === null);
  await informSink(
    connector,
    positions.map(({ topic, partition }) => ({ topic, partition })),
  );
  await withEmptyGroup(connector, async () => {
    if (changes.length > 0) await admin.commitOffsets(clients.consumer.groupId, changes);
    if (deletions.length === 0) return;
    const error = (await admin.deleteOffsets(clients.consumer.groupId, deletions)).find((each) => each.error)?.error;
    if (error) throw error;
  });
}

export async function resetOffsets(connector: Connector): Promise<void> {
  if (!isSource(connector)) {
    await informSink(connector);
    // A sink with `openFeed` fetches its own input, so it has no consumer group.
    if ("openFeed" in connector.plugin) return;
    return withEmptyGroup(connector, () => resetGroup(connector));
  }
  const store = await new OffsetStore(connector).load();
  await alterSource(
    connector,
    store,
    store
      .list()
      .filter((each) => !isState(each))
      .map(({ partition }) => ({ partition, offset: null })),
  );
}

/**
 * Deletes a sink's group, or else resets its offsets. A consumer's permissions do not include Delete on its group. They do
 * allow the commit of the offsets at which a new group starts.
 */
async function resetGroup({ admin, clients: { consumer } }: Connector): Promise<void> {
  try {
    await admin.deleteGroup(consumer.groupId);
  } catch (error) {
    if (!hasCode(error, KafkaError.GROUP_AUTHORIZATION_FAILED)) throw error;
    const committed = await admin.committedOffsets(consumer.groupId);
    const partitions = committed.map(({ topic, partition }) => ({ topic, partition }));
    const offsets = (await rangesOf(admin, partitions, "read_uncommitted")).map(({ start, end, ...partition }) => ({
      ...partition,
      offset: consumer.offsetReset === "latest" ? end : start,
    }));
    if (offsets.length > 0) await admin.commitOffsets(consumer.groupId, offsets);
  }
}

async function alterSource(
  connector: Connector<SourceConnector>,
  store: OffsetStore,
  offsets: readonly ConnectorOffset[],
) {
  await withinTimeLimit(connector.scope, () => connector.plugin.alterOffsets?.(connector.context, offsets));
  // The state describes the source at its old offsets.
  const state = store
    .list()
    .filter(isState)
    .map(({ partition }) => ({ partition, offset: null }));
  await store.alter([...state, ...offsets]);
}

async function informSink(
  { plugin, context, scope }: Connector,
  partitions?: readonly TopicPartition[],
): Promise<void> {
  if (plugin.kind === "sink") await withinTimeLimit(scope, () => plugin.alterOffsets?.(context, partitions));
}

/** Retries the change while the sink's group still has members. */
async function withEmptyGroup({ scope, clients }: Connector, change: () => Promise<void>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await change();
    } catch (cause) {
      if (hasCode(cause, KafkaError.GROUP_ID_NOT_FOUND)) return;
      if (hasCode(cause, KafkaError.UNKNOWN_TOPIC_OR_PARTITION))
        throw new ConfigError((cause as Error).message, { cause });
      if (!hasCode(cause, ...GROUP_IN_USE)) throw cause;
      if (attempt === LEAVE_WAIT.attempts) {
        throw new ConfigError(`The group ${clients.consumer.groupId} still has members. Stop them, and try again.`, {
          cause,
        });
      }
      await scope.sleep(LEAVE_WAIT.pauseMs);
    }
  }
}

function readOffsets(given: unknown): ConnectorOffset[] {
  if (!Array.isArray(given) || given.length === 0)
    throw new ConfigError("The request needs a list of offsets that is not empty.");
  return (given as Value[]).map((entry, index) => {
    if (!isStruct(entry) || entry.offset === undefined) {
      throw new ConfigError(
        `offsets[${index}] needs a partition and an offset. The offset null deletes the stored one.`,
      );
    }
    return {
      partition: readPosition(entry.partition ?? {}, `offsets[${index}].partition`),
      offset: entry.offset === null ? null : readPosition(entry.offset, `offsets[${index}].offset`),
    };
  });
}

function readPosition(given: Value, name: string): Position {
  if (isStruct(given) && Object.values(given).every((value) => typeof value !== "object" || value === null))
    return given as Position;
  throw new ConfigError(`${name} must be an object whose values are strings, numbers, booleans or null.`);
}

/** Accepts numbers in strings, as Kafka does. */
function sinkPositionOf({ partition, offset }: ConnectorOffset) {
  const integer = (position: Position, name: string): number => {
    const text = String(position[name]);
    if (/^\d+$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text);
    throw new ConfigError(`The offsets of a sink need ${name}, as an integer that is not negative.`);
  };
  const topic = partition.kafka_topic;
  if (typeof topic !== "string") throw new ConfigError("The offsets of a sink need kafka_topic, as a string.");
  return { topic, partition: integer(partition, "kafka_partition"), offset: offset && integer(offset, "kafka_offset") };
}
