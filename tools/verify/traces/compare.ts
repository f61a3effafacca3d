// Compares spans with what the clients have done. It shares no code with the servers.

export interface Receipt {
  readonly clientId: string;
  readonly groupId: string | undefined;
  /** The reader states its group, or no other reader has its client id. */
  readonly isIdentifiable: boolean;
}

/** A record, which has a trace of its own. */
export interface Written {
  readonly traceId: string;
  readonly isSampled: boolean;
  readonly partition: number;
  readonly offset: number;
  readonly receipts: Receipt[];
}

export interface Seen {
  readonly traceId: string;
  readonly name: string;
  readonly attributes: Readonly<Record<string, string | undefined>>;
}

export interface Fault {
  /** Spans that are still on their way can end a fault of the kind `missing …`, but no other one. */
  readonly kind:
    | "missing append"
    | "missing delivery"
    | "missing group"
    | "invented"
    | "wrong group"
    | "guess"
    | "wrong record";
  readonly text: string;
}

const CLIENT = "messaging.client.id";
const GROUP = "messaging.consumer.group.name";

export function faultsOf(topic: string, records: readonly Written[], spans: readonly Seen[]): Fault[] {
  return records.flatMap((record) => {
    const own = spans.filter(({ traceId }) => traceId === record.traceId);
    const where = `${topic}-${record.partition} at ${record.offset}`;
    return [...faultsOfRecord(topic, record, own)].map(([kind, text]) => ({ kind, text: `${where}: ${text}` }));
  });
}

type Found = Generator<[Fault["kind"], string]>;

function* faultsOfRecord(topic: string, record: Written, spans: readonly Seen[]): Found {
  if (!record.isSampled) {
    for (const { name } of spans) yield ["invented", `${name}, although it is not sampled`];
    return;
  }
  const writes = spans.filter(({ name }) => name === "write");
  if (writes.length === 0) return yield ["missing append", "no write"];
  if (writes.filter((span) => covers(span, topic, record)).length !== 1) yield ["wrong record", "not one write of it"];
  for (const step of [`wait in ${topic}`, "deliver"]) {
    const steps = spans.filter(({ name }) => name === step);
    for (const span of steps) {
      if (!covers(span, topic, record)) yield ["wrong record", `${step} of another record`];
      if (span.attributes["moldau.possible_groups"]) yield ["guess", `${step} lists possible groups`];
    }
    yield* faultsOfStep(step, record.receipts, steps);
  }
}

function* faultsOfStep(step: string, receipts: readonly Receipt[], spans: readonly Seen[]): Found {
  const clientIds = [...receipts.map(({ clientId }) => clientId), ...spans.map(({ attributes }) => attributes[CLIENT])];
  for (const clientId of new Set(clientIds)) {
    const left = receipts.filter((each) => each.clientId === clientId);
    const groups = spans
      .filter(({ attributes }) => attributes[CLIENT] === clientId)
      .map((each) => each.attributes[GROUP]);
    const counts = `${groups.length} × ${step} for ${clientId}, which has received it ${left.length} times`;
    if (groups.length !== left.length) yield [groups.length > left.length ? "invented" : "missing delivery", counts];
    for (const group of groups.filter((each) => each !== undefined)) {
      const index = left.findIndex(({ groupId }) => groupId === group);
      if (index >= 0) left.splice(index, 1);
      else yield ["wrong group", `${step} names ${group}, which has not received it that often`];
    }
    for (const { groupId, isIdentifiable } of left)
      if (groupId !== undefined && isIdentifiable) yield ["missing group", `no ${step} names ${groupId}`];
  }
}

function covers({ attributes }: Seen, topic: string, { partition, offset }: Written): boolean {
  const index = offset - Number(attributes["messaging.kafka.offset"]);
  return (
    attributes["messaging.destination.name"] === topic &&
    attributes["messaging.destination.partition.id"] === String(partition) &&
    index >= 0 &&
    index < Number(attributes["messaging.batch.message_count"] ?? 1)
  );
}
