import { randomBytes } from "node:crypto";
import { CLI, type Span } from "@moldau/inspect";
import { CliError, type Session } from "@moldau/admin-kit";

/** How long the record may take to come back. */
const READ_MS = 10_000;

/** The id of a trace that this program has begun, and its own spans. Those of the cluster are at its admin ports. */
export interface Probe {
  readonly traceId: string;
  readonly spans: readonly Span[];
}

function beginTrace() {
  const traceId = randomBytes(16).toString("hex");
  const spans: Span[] = [];
  // The terminal's clock has only whole milliseconds, which is too coarse for spans.
  const nowMs = () => performance.timeOrigin + performance.now();
  const open = (name: string, kind: Span["kind"], parentSpanId = "") => {
    const spanId = randomBytes(8).toString("hex");
    const startMs = nowMs();
    const end = (attributes: Span["attributes"] = {}) => {
      const durationMs = nowMs() - startMs;
      spans.push({
        traceId,
        spanId,
        parentSpanId,
        name,
        kind,
        startMs,
        durationMs,
        attributes,
        service: CLI,
        nodeId: -1,
      });
    };
    return { spanId, traceparent: `00-${traceId}-${spanId}-01`, end };
  };
  return { traceId, spans, open };
}

/** Asks the leader of each partition for its end. That writes nothing, and needs only the permission to describe the topic. */
export async function traceEndOffsets(session: Session, topic: string): Promise<Probe> {
  const client = await session.connect();
  const common = await session.clientOptions();
  const { traceId, spans, open } = beginTrace();
  const request = open(`list offsets ${topic}`, "client");
  const admin = client.createAdmin({ ...common, traceparent: () => request.traceparent });
  try {
    const [description] = await admin.describeTopics([topic]);
    await admin.listOffsets(
      description!.partitions.map(({ partition }) => ({ topic, partition })),
      "latest",
    );
    request.end({ "messaging.destination.name": topic });
  } finally {
    await admin.close().catch(() => undefined);
  }
  return { traceId, spans };
}

/** Writes a record into a topic and reads it again, in one trace. */
export async function traceRecord(session: Session, topic: string): Promise<Probe> {
  const client = await session.connect();
  const { traceId, spans, open } = beginTrace();
  const common = await session.clientOptions();
  const whole = open("write and read", "internal");
  const send = open(`send ${topic}`, "client", whole.spanId);
  const producer = client.createProducer({ ...common, lingerMs: 0, traceparent: () => send.traceparent });
  const headers = [{ name: "traceparent", value: Buffer.from(send.traceparent) }];
  let at: { partition: number; offset: number };
  try {
    at = await producer.send({ topic, value: "moldau trace", headers });
  } finally {
    await producer.close().catch(() => undefined);
  }
  send.end({ "messaging.destination.name": topic, "messaging.kafka.offset": at.offset });
  const poll = open(`poll ${topic}`, "client", whole.spanId);
  // An open transaction of another producer must not hide the record.
  const consumer = client.createConsumer({
    ...common,
    isolation: "read_uncommitted",
    traceparent: () => poll.traceparent,
  });
  try {
    await consumer.assign([{ topic, ...at }]);
    const records = await consumer.poll(READ_MS, 1);
    if (records.length === 0)
      throw new CliError(`the record at ${topic}-${at.partition}, offset ${at.offset} could not be read back`);
    poll.end();
  } finally {
    await consumer.close().catch(() => undefined);
  }
  whole.end();
  return { traceId, spans };
}
