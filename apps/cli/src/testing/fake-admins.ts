import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type {
  Admin,
  CommittedOffset,
  ConfigResourceName,
  GroupDescription,
  QuorumReplica,
  QuotaEntity,
  TopicDescription,
  WorkloadRecord,
} from "@moldau/client";
import type { FakeClusterState } from "./fake-cluster-state";
import { FakeClientError } from "./fake-errors";

const CAPTURE: WorkloadRecord = {
  kind: "connector",
  name: "shop",
  service: "connect",
  owner: "User:connect",
  target: "running",
  changedMs: 0,
  groups: [],
  inputs: [],
  outputs: ["shop.invoices"],
  stateTopics: [],
  incidents: [{ key: "stale-rows:invoices", message: "Older rows are outdated.", repair: "Take a snapshot.", atMs: 0 }],
};

const BYTES_OF_A_RECORD = 1_000;

/** The admin clients of a `FakeCluster`, and the state that only they use. */
export class FakeAdmins {
  private readonly quotas = new Map<string, { entity: QuotaEntity; quotas: Record<string, number> }>();
  private readonly otherConfigs = new Map<string, Map<string, string>>();

  constructor(private readonly cluster: FakeClusterState) {}

  private describe(name: string): TopicDescription {
    const { partitions, replicas, isr, leader } = this.cluster.topic(name);
    return {
      name,
      topicId: "tm2EU4XzTWeZyY0vVsEMpA",
      internal: name.startsWith("__"),
      partitions: partitions.map((_, partition) => ({ partition, leader, leaderEpoch: 0, replicas, isr, offline: [] })),
    };
  }

  create(): Admin {
    const names = (): string[] => [...this.cluster.topics.keys()];
    // Only the calls that the specs need.
    const served: Partial<Admin> = {
      ...this.cluster.security.admin(),
      ...this.cluster.queues.admin(),
      describeCluster: async () => ({
        clusterId: "5L6g3nShT-eMCtK--X86sw",
        controllerId: this.cluster.controllerId,
        nodes: this.cluster.nodes.map((nodeId) => ({ nodeId, host: "127.0.0.1", port: 9092 + nodeId, rack: null })),
      }),
      describeNodes: async () => {
        const [{ nodes, ...cluster }, quorum] = await Promise.all([
          served.describeCluster!(),
          served.describeQuorum!(),
        ]);
        const { nodeNames } = this.cluster;
        const named = nodes.map((node) =>
          nodeNames.has(node.nodeId) ? { ...node, name: nodeNames.get(node.nodeId)! } : node,
        );
        return { ...cluster, nodes: named.map((node) => ({ ...node, roles: ["broker"], state: "up" })), quorum };
      },
      mirror: async (request) => this.cluster.onMirror(request),
      compareReplicas: async () => undefined,
      describeBalancer: async () => this.cluster.balancer,
      decommissionBroker: () => Promise.reject(new Error("this cluster has no balancer")),
      describeWorkloads: async () => ({ workloads: [CAPTURE], affectedTopics: CAPTURE.outputs }),
      changeWorkload: async () => true,
      listClients: (query) => this.cluster.onListClients(query),
      describePipeline: async () => ({
        findings: this.cluster.findings,
        counts: {},
        hiddenPartitions: "in-sync",
        stages: [],
        omitsClients: false,
      }),
      listTopics: async () =>
        names().map((name) => ({
          name,
          internal: name.startsWith("__"),
          partitions: this.cluster.topic(name).partitions.length,
        })),
      describeTopics: async (wanted = names()) => wanted.map((name) => this.describe(name)),
      createTopic: async ({ name, partitions = 1, configs = {}, validateOnly }) => {
        if (this.cluster.topics.has(name)) {
          throw new FakeClientError(KafkaError.TOPIC_ALREADY_EXISTS, `Topic '${name}' already exists.`);
        }
        this.checkKeys(Object.keys(configs));
        if (!validateOnly) {
          const topic = this.cluster.addTopic(name, partitions);
          for (const [key, value] of Object.entries(configs)) topic.configs.set(key, value);
        }
      },
      deleteTopic: async (name) => {
        this.cluster.topic(name);
        this.cluster.topics.delete(name);
      },
      createPartitions: async (name, count) => {
        const { partitions } = this.cluster.topic(name);
        while (partitions.length < count) partitions.push([]);
      },
      reassignPartitions: async (changes) =>
        changes.map(({ topic, partition, replicas }) => {
          const name = `${topic}-${partition}`;
          const refuse = (code: KafkaErrorCode, message: string) => ({
            topic,
            partition,
            error: new FakeClientError(code, message),
          });
          if (replicas === null) {
            if (!this.cluster.moving.delete(name)) {
              return refuse(
                KafkaError.NO_REASSIGNMENT_IN_PROGRESS,
                `cancel the reassignment of ${name}: there is none`,
              );
            }
          } else if (replicas.some((id) => !this.cluster.nodes.includes(id))) {
            return refuse(KafkaError.INVALID_REPLICA_ASSIGNMENT, `reassign ${name}: no such broker`);
          } else this.cluster.moving.set(name, { topic, partition, replicas, looks: this.cluster.looksToMove });
          return { topic, partition, error: null };
        }),
      listReassignments: async () =>
        [...this.cluster.moving].flatMap(([name, move]) => {
          const { topic, partition, replicas } = move;
          const now = this.cluster.topic(topic).replicas;
          if (move.looks-- <= 0) {
            this.cluster.moving.delete(name);
            return [];
          }
          return [
            {
              topic,
              partition,
              replicas: [...new Set([...replicas, ...now])],
              adding: replicas.filter((id) => !now.includes(id)),
              removing: now.filter((id) => !replicas.includes(id)),
            },
          ];
        }),
      describeConfigs: async (resource) => [
        entry("min.insync.replicas", "2", 5),
        ...[...this.configsOf(resource)].map(([key, value]) => entry(key, value, resource.type === "topic" ? 1 : 2)),
      ],
      topicConfigValues: async (topics, key) =>
        new Map(key === "min.insync.replicas" ? topics.map((name) => [name, "2"]) : []),
      alterConfigs: async (resource, changes, { validateOnly = false } = {}) => {
        if (resource.type === "topic") this.checkKeys(Object.keys(changes));
        const configs = this.configsOf(resource);
        if (validateOnly) return;
        for (const [key, value] of Object.entries(changes)) {
          if (value === null) configs.delete(key);
          else configs.set(key, value);
        }
      },
      listConfigResources: async () => [
        ...this.cluster.nodes.map((id) => ({ type: "broker" as const, name: String(id) })),
        ...[...this.cluster.topics.keys()].map((name) => ({ type: "topic" as const, name })),
      ],
      describeLogDirs: async () =>
        this.cluster.nodes.map((brokerId) => ({
          brokerId,
          dirs: [
            {
              path: `/data/${brokerId}`,
              error: null,
              totalBytes: 1_000_000,
              usableBytes: this.cluster.usableBytes,
              replicas: [...this.cluster.topics]
                .filter(([, { replicas }]) => replicas.includes(brokerId))
                .flatMap(([topic, { partitions }]) =>
                  partitions.map((log, partition) => ({
                    topic,
                    partition,
                    bytes: log.length * BYTES_OF_A_RECORD,
                    offsetLag: 0,
                    isFuture: false,
                  })),
                ),
            },
          ],
        })),
      electLeaders: async () => [],
      describeClientQuotas: async () => [...this.quotas.values()],
      alterClientQuotas: async (entity, changes, { validateOnly = false } = {}) => {
        if (validateOnly) return;
        const key = JSON.stringify(entity);
        const quotas = { ...this.quotas.get(key)?.quotas };
        for (const [name, value] of Object.entries(changes)) {
          if (value === null) delete quotas[name];
          else quotas[name] = value;
        }
        this.quotas.set(key, { entity, quotas });
      },
      offsetsFor: () => Promise.reject(new Error("the fake cluster knows no special offsets")),
      listOffsets: async (partitions, timestamp) =>
        new Map(
          partitions.map(({ topic, partition }) => {
            const log = this.cluster.topic(topic).partitions[partition]!;
            const offset =
              timestamp === "earliest"
                ? 0
                : timestamp === "latest"
                  ? log.length
                  : log.findIndex((record) => record.timestampMs >= timestamp);
            return [`${topic}-${partition}`, offset];
          }),
        ),
      listGroups: async ({ states = [], types = [] } = {}) =>
        [...this.cluster.groups.values()]
          .map(({ groupId, protocolType, state, type, coordinator }) => ({
            groupId,
            protocolType,
            state,
            type,
            coordinator,
          }))
          .filter(({ state, type }) => passes(states, state) && passes(types, type)),
      describeGroups: async (ids) =>
        ids.map(
          (groupId): GroupDescription =>
            this.cluster.groups.get(groupId) ?? {
              groupId,
              type: "classic",
              state: "Dead",
              protocolType: "",
              protocol: "",
              coordinator: 1,
              members: [],
              rebalances: [],
            },
        ),
      deleteGroup: async (id) => {
        const group = this.cluster.groups.get(id);
        if (!group) throw new FakeClientError(KafkaError.GROUP_ID_NOT_FOUND);
        if (group.members.length > 0) {
          throw new FakeClientError(KafkaError.NON_EMPTY_GROUP, `group ${id} has members`);
        }
        this.cluster.groups.delete(id);
      },
      committedOffsets: async (id) => [...(this.cluster.committed.get(id)?.values() ?? [])],
      commitOffsets: async (groupId, offsets) => {
        const group = this.cluster.committed.get(groupId) ?? new Map<string, CommittedOffset>();
        this.cluster.committed.set(groupId, group);
        for (const at of offsets) group.set(`${at.topic}-${at.partition}`, { ...at, leaderEpoch: -1, metadata: "" });
      },
      recordTimestamps: async (positions) =>
        new Map(
          positions.flatMap(({ topic, partition, offset }) => {
            const record = this.cluster.topic(topic).partitions[partition]?.[offset];
            return record === undefined ? [] : [[`${topic}-${partition}`, record.timestampMs]];
          }),
        ),
      listTransactions: async ({ states = [], producerIds = [] } = {}) =>
        [...this.cluster.transactions.values()]
          .filter(({ state, producerId }) => passes(states, state) && passes(producerIds.map(String), `${producerId}`))
          .map(({ transactionalId, producerId, state, coordinator }) => ({
            transactionalId,
            producerId,
            state,
            coordinator,
          })),
      describeTransactions: async (ids) =>
        ids.map((id) => {
          const found = this.cluster.transactions.get(id);
          if (found === undefined) throw new FakeClientError(KafkaError.TRANSACTIONAL_ID_NOT_FOUND);
          return found;
        }),
      describeProducers: async (partitions) =>
        this.cluster.activeProducers.filter((producer) =>
          partitions.some(({ topic, partition }) => topic === producer.topic && partition === producer.partition),
        ),
      fenceProducer: async (transactionalId) => {
        const found = this.cluster.transactions.get(transactionalId)!;
        const fenced = { ...found, producerEpoch: found.producerEpoch + 1, state: "CompleteAbort", partitions: [] };
        this.cluster.transactions.set(transactionalId, fenced);
        return { producerId: fenced.producerId, producerEpoch: fenced.producerEpoch };
      },
      abortTransaction: async ({ topic, partition, producerId }) => {
        this.cluster.activeProducers = this.cluster.activeProducers.filter(
          (each) => each.topic !== topic || each.partition !== partition || each.producerId !== producerId,
        );
      },
      features: async () => [
        { name: "kraft.version", level: this.cluster.kraftVersion },
        { name: "metadata.version", level: 25 },
      ],
      describeQuorum: async () => ({
        leaderId: 201,
        leaderEpoch: 4,
        highWatermark: 120,
        voters: this.quorum.filter(({ role }) => role === "voter").map(replicaOf),
        observers: this.quorum.filter(({ role }) => role === "observer").map(replicaOf),
      }),
      addRaftVoter: async ({ id }) => this.changeRole(id, "voter"),
      removeRaftVoter: async ({ id }) => this.changeRole(id, "observer"),
      close: () => this.cluster.close(),
    };
    return served as Admin;
  }

  private readonly quorum = [
    { id: 201, logEndOffset: 120, role: "voter", lastFetchTimestamp: 1_700_000_100_000 },
    { id: 202, logEndOffset: 117, role: "voter", lastFetchTimestamp: 1_700_000_099_880 },
    { id: 203, logEndOffset: 120, role: "observer", lastFetchTimestamp: 1_700_000_099_900 },
  ];

  private changeRole(id: number, role: string): void {
    const replica = this.quorum.find((each) => each.id === id);
    if (replica === undefined || replica.role === role) throw new FakeClientError(KafkaError.VOTER_NOT_FOUND);
    replica.role = role;
  }

  private configsOf({ type, name }: ConfigResourceName): Map<string, string> {
    if (type === "topic") return this.cluster.topic(name).configs;
    const key = `${type} ${name}`;
    const configs = this.otherConfigs.get(key) ?? new Map<string, string>();
    this.otherConfigs.set(key, configs);
    return configs;
  }

  private checkKeys(keys: readonly string[]): void {
    const known = ["cleanup.policy", "retention.ms"];
    const bad = keys.find((key) => !known.includes(key) && !key.endsWith(".replication.throttled.replicas"));
    if (bad) throw new FakeClientError(KafkaError.INVALID_CONFIG, `Unknown topic config name: ${bad}`);
  }
}

function entry(name: string, value: string, source: number) {
  const flags = { readOnly: false, sensitive: false, isDefault: source === 5 };
  return { name, value, source, ...flags, documentation: null, type: 0, synonyms: [] };
}

function passes(wanted: readonly string[], value: string): boolean {
  return wanted.length === 0 || wanted.some((word) => word.toLowerCase() === value.toLowerCase());
}

function replicaOf({ id, logEndOffset, lastFetchTimestamp, role }: FakeReplica): QuorumReplica {
  return {
    id,
    directoryId: `directory-${id}`.padEnd(22, "_"),
    logEndOffset,
    lastFetchTimestamp,
    lastCaughtUpTimestamp: lastFetchTimestamp,
    endpoints: role === "voter" ? [{ name: "RPC", host: "127.0.0.1", port: 19_000 + id }] : [],
  };
}

interface FakeReplica {
  id: number;
  logEndOffset: number;
  role: string;
  lastFetchTimestamp: number;
}
