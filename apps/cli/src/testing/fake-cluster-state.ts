// The topics, groups and nodes of a `FakeCluster`, which its clients read and change.
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { HealthFinding, MirrorRequest, MirrorResponse } from "@moldau/extensions";
import type {
  ActiveProducer,
  Admin,
  CommittedOffset,
  ConnectionReport,
  GroupDescription,
  IncomingRecord,
  OutgoingRecord,
  ProducerOptions,
  TransactionDescription,
} from "@moldau/client";
import { FakeClientError } from "./fake-errors";
import { FakeQueues } from "./fake-queues";
import { FakeSecurity } from "./fake-security";

interface FakeTopic {
  configs: Map<string, string>;
  partitions: IncomingRecord[][];
  replicas: number[];
  isr: number[];
  leader: number;
}

const toBytes = (value: Uint8Array | string | null | undefined): Uint8Array | null =>
  typeof value === "string" ? Buffer.from(value) : (value ?? null);

export class FakeClusterState {
  balancer: Awaited<ReturnType<Admin["describeBalancer"]>>;
  /** Responds to the requests of `moldau mirror`. */
  onListClients: Admin["listClients"] = () => Promise.resolve(undefined);
  onMirror: (request: MirrorRequest) => MirrorResponse = () => ({ mirrors: [] });
  /** What the cluster reports about its pipeline. */
  findings: HealthFinding[] = [];
  readonly topics = new Map<string, FakeTopic>();
  readonly groups = new Map<string, GroupDescription>();
  readonly queues = new FakeQueues();
  readonly committed = new Map<string, Map<string, CommittedOffset>>();
  readonly transactions = new Map<string, TransactionDescription>();
  activeProducers: ActiveProducer[] = [];
  readonly produced: OutgoingRecord[] = [];
  readonly producers: (ProducerOptions & { transactionalId?: string })[] = [];
  /** Ended transactions. */
  readonly ended: { committed: boolean; records: number }[] = [];
  nodes = [1, 2, 3];
  readonly nodeNames = new Map<number, string>();
  controllerId = 1;
  readonly security = new FakeSecurity((code, message) => new FakeClientError(code as KafkaErrorCode, message));
  /** Running reassignments by partition; they end after some polls. */
  readonly moving = new Map<string, { topic: string; partition: number; replicas: readonly number[]; looks: number }>();
  /** Number of polls that a reassignment takes; 0: it ends at once. */
  looksToMove = 1;
  /** Called for each record; a rejection fails the record. */
  onSend: (record: OutgoingRecord) => Promise<void> = () => Promise.resolve();
  /** Called for each commit of a transaction; a rejection fails it. */
  onCommit: () => Promise<void> = () => Promise.resolve();
  closed = 0;
  /** What `examineConnections` reports. */
  connection: Partial<ConnectionReport> = {};
  /** 0: the voters of the quorum cannot change. */
  kraftVersion = 1;
  /** Free bytes on each broker's disk of a million bytes. */
  usableBytes = 500_000;
  private nowMs = 1_700_000_000_000;

  addTopic(name: string, partitions: number, replicas: number[] = [1]): FakeTopic {
    const topic: FakeTopic = {
      configs: new Map(),
      partitions: Array.from({ length: partitions }, () => []),
      replicas,
      isr: replicas,
      leader: replicas[0] ?? -1,
    };
    this.topics.set(name, topic);
    return topic;
  }

  append(record: OutgoingRecord): { partition: number; offset: number } {
    const topic = this.topic(record.topic);
    const partition = record.partition ?? 0;
    const log = topic.partitions[partition]!;
    log.push({
      topic: record.topic,
      partition,
      offset: log.length,
      timestampMs: record.timestampMs ?? this.nowMs++,
      key: toBytes(record.key),
      value: toBytes(record.value),
      headers: [...(record.headers ?? [])],
    });
    return { partition, offset: log.length - 1 };
  }

  topic(name: string): FakeTopic {
    const topic = this.topics.get(name);
    if (!topic) throw new FakeClientError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    return topic;
  }

  close(): Promise<void> {
    this.closed++;
    return Promise.resolve();
  }
}
