import type { MirrorOptions, MirrorStatus } from "@moldau/extensions";
import { type Admin, createProtocolClient, type ProtocolCall, type ProtocolClient } from "@moldau/client";
import { until } from "@moldau/e2e-support";
import {
  ApiKey,
  type FetchResponse,
  type ProduceResponse,
  readFetchResponse,
  readFindCoordinatorResponse,
  readProduceResponse,
  readStreamsGroupHeartbeatResponse,
  writeFetchRequest,
  writeFindCoordinatorRequest,
  writeProduceRequest,
  writeStreamsGroupHeartbeatRequest,
} from "@moldau/protocol";
import { startCluster, type TestCluster, type TestClusterOptions } from "@moldau/testkit";

function callOf<Q, S>(
  name: keyof typeof ApiKey,
  version: number,
  { write, read }: Pick<ProtocolCall<Q, S>, "write" | "read">,
): ProtocolCall<Q, S> {
  return { key: ApiKey[name], name, min: version, max: version, write, read };
}

const fetch = callOf("Fetch", 12, { write: writeFetchRequest, read: readFetchResponse });
const produce = callOf("Produce", 9, { write: writeProduceRequest, read: readProduceResponse });
const findCoordinator = callOf("FindCoordinator", 3, {
  write: writeFindCoordinatorRequest,
  read: readFindCoordinatorResponse,
});
const streamsHeartbeat = callOf("StreamsGroupHeartbeat", 0, {
  write: writeStreamsGroupHeartbeatRequest,
  read: readStreamsGroupHeartbeatResponse,
});

/** A cluster with an administrator's client. */
export class Site {
  readonly admin: Admin;
  readonly #client: ProtocolClient;

  private constructor(readonly cluster: TestCluster) {
    this.#client = createProtocolClient(cluster.client);
    this.admin = this.#client.admin;
  }

  static async start(options: TestClusterOptions = {}): Promise<Site> {
    const config = { "moldau.mirror.sync.interval.ms": "100", ...options.config };
    return new Site(await startCluster({ offsetsTopic: false, ...options, config }));
  }

  async stop(): Promise<void> {
    await this.#client.close();
    await this.cluster.stop();
  }

  /** Creates a mirror of these topics, without groups, ACLs and schemas unless `options` has them. */
  async mirror(
    name: string,
    source: Site,
    options: Partial<MirrorOptions> & { isFailback?: boolean } = {},
  ): Promise<void> {
    const { isFailback, ...given } = options;
    const all = { topics: [`${name}*`], groups: [], copiesAcls: false, schemaTopic: null, ...given };
    await this.admin.mirror({
      action: "create",
      name,
      source: { bootstrap: [...source.cluster.bootstrap] },
      options: all,
      isFailback,
    });
  }

  async status(name: string): Promise<MirrorStatus> {
    return (await this.admin.mirror({ action: "describe", name, includesPartitions: true })).mirrors[0]!;
  }

  async untilStatus(name: string, isReached: (status: MirrorStatus) => unknown): Promise<MirrorStatus> {
    let status: MirrorStatus | undefined;
    const what = () => `${String(isReached)} holds for ${JSON.stringify(status)}`;
    await until(what, async () => isReached((status = await this.status(name))));
    return status!;
  }

  /** Waits until the mirror has `topics` topics, and all that the source has now. */
  async untilCopied(name: string, source: Site, topics = 1): Promise<void> {
    const status = await this.untilStatus(name, (each) => each.topics.length >= topics);
    const partitions = status.topics.flatMap(({ name: topic, state, sourceTopicId, partitions }) =>
      state === "owned" || /^A+$/.test(sourceTopicId) ? [] : partitions.map(({ partition }) => ({ topic, partition })),
    );
    const ends = await source.admin.listOffsets(partitions, "latest");
    await this.untilStatus(name, ({ topics, lagSeconds }) => {
      const endOf = (topic: string, partition: number) =>
        topics.find((each) => each.name === topic)!.partitions[partition]!.endOffset;
      return (
        lagSeconds === 0 &&
        partitions.every(({ topic, partition }) => endOf(topic, partition) === ends.get(`${topic}-${partition}`))
      );
    });
  }

  /** Resolves when the promotion is declined, or this cluster owns the topics. */
  async promote(name: string, quietMs = 0): Promise<MirrorStatus> {
    await this.admin.mirror({ action: "promote", name, quietMs });
    return this.untilStatus(name, ({ promotion, topics }) => {
      return promotion?.state === "declined" || topics.every(({ state }) => state === "owned");
    });
  }

  async failOver(name: string): Promise<MirrorStatus> {
    await this.admin.mirror({ action: "failover", name });
    return this.untilStatus(name, ({ topics }) => topics.every(({ state }) => state === "owned"));
  }

  async #atLeader<Q, S>(topic: string, partition: number, call: ProtocolCall<Q, S>, request: Q): Promise<S> {
    const nodeId = await this.cluster.leaderOf(topic, partition);
    return this.#client.request({ nodeId, connection: 0, timeoutMs: 30_000 }, call, request);
  }

  async fetch(
    topic: string,
    fetchOffset: number,
    partition = 0,
    version = fetch.max,
  ): Promise<FetchResponse["responses"][0]["partitions"][0]> {
    const topics = [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: 2 ** 24 }] }];
    return (
      await this.#atLeader(topic, partition, { ...fetch, min: version, max: version }, { maxBytes: 2 ** 24, topics })
    ).responses[0]!.partitions[0]!;
  }

  async produce(name: string, records: Uint8Array): Promise<ProduceResponse["responses"][0]["partitionResponses"][0]> {
    const request = { acks: -1, timeoutMs: 20_000, topicData: [{ name, partitionData: [{ index: 0, records }] }] };
    return (await this.#atLeader(name, 0, produce, request)).responses[0]!.partitionResponses[0]!;
  }

  /** Sends the first heartbeat of a streams group's member, and returns its error code. */
  async joinStreamsGroup(groupId: string, topic: string, changelogs: string[] = []): Promise<number> {
    const { nodeId } = await this.#client.requestAny(findCoordinator, { key: groupId });
    const member = { groupId, memberId: "member", processId: "process", rebalanceTimeoutMs: 30_000 };
    const topology = {
      subtopologies: [
        { subtopologyId: "0", sourceTopics: [topic], stateChangelogTopics: changelogs.map((name) => ({ name })) },
      ],
    };
    const request = { ...member, topology, activeTasks: [], standbyTasks: [], warmupTasks: [] };
    return (await this.#client.request({ nodeId, connection: 1, timeoutMs: 30_000 }, streamsHeartbeat, request))
      .errorCode;
  }

  /** The records of partition 0, as `offset:value`. */
  async read(topic: string, isolation: "read_committed" | "read_uncommitted" = "read_committed"): Promise<string[]> {
    const offsetAt = async (end: "earliest" | "latest") =>
      (await this.admin.listOffsets([{ topic, partition: 0 }], end, { isolation })).get(`${topic}-0`)!;
    const found: string[] = [];
    for (let offset = await offsetAt("earliest"), end = await offsetAt("latest"); offset < end;) {
      const read = await this.admin.readRecords({ topic, partition: 0, offset }, { bytesMax: 2 ** 20, isolation });
      for (const record of read.records) found.push(`${record.offset}:${Buffer.from(record.value ?? []).toString()}`);
      // A mirror may have replaced the topic with a shorter one.
      if (read.nextOffset <= offset) end = Math.min(end, await offsetAt("latest"));
      offset = read.nextOffset;
    }
    return found;
  }
}

export function startTwoClusters(
  target: TestClusterOptions = {},
  source: TestClusterOptions = {},
): Promise<[Site, Site]> {
  return Promise.all([Site.start(source), Site.start(target)]);
}
