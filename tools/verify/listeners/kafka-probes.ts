// What a caller gets with Kafka's protocol: as a client, as a follower, as an observer of the metadata log, and as a new broker.
import assert from "node:assert/strict";
import {
  ApiKey,
  apis,
  type ApiVersionsResponse,
  type DescribeAclsResponse,
  type DescribeQuorumResponse,
  type FetchResponse,
  type MetadataResponse,
  type ProduceResponse,
  Reader,
  readResponseHeader,
  Writer,
} from "@moldau/protocol";
import { Connection, type Send } from "../differential/connection";
import { logIn } from "../differential/login";
import { requestBytes } from "../differential/request";
import type { Capability } from "./comparison";
import { CLUSTER_ID, HOST } from "./files";
import {
  adminProbes,
  hasSecret,
  newBatch,
  newNodeId,
  newUuid,
  type Prober,
  RESPONSE_MS,
  type Target,
  TOPIC,
} from "./probe";

const METADATA_TOPIC = "__cluster_metadata";
const METADATA_TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAQ";
const BROKER_REGISTRATION = 62;
const BYTES_MAX = 1_000_000;

/** The TLS handshake or the SASL exchange has failed. */
class Rejected extends Error {}

/** A connection that is opened again after the server has closed it, as Kafka does for an API of another listener. */
export class KafkaCaller {
  /** Whether any request but ApiVersions, which needs no authentication, has had a response. */
  isServed = false;
  private readonly connection: Connection;

  constructor({ port, route: { secureContext, login } }: Pick<Target, "port" | "route">) {
    const authenticate = async (send: Send) => {
      if (login && (await logIn(send, login)).refusedBy !== undefined) throw new Rejected();
    };
    this.connection = new Connection(`${HOST}:${port}`, { secureContext, login: authenticate });
  }

  /** Returns undefined if the server closes the connection instead of responding. */
  async request<Response>(key: number, version: number, body: object): Promise<Response | undefined> {
    const reader = await this.send(requestBytes(key, version, body, 1)!);
    if (!reader) return undefined;
    this.isServed ||= key !== ApiKey.ApiVersions;
    readResponseHeader(reader, key, version);
    return apis.get(key)!.readResponse(reader, version) as Response;
  }

  async send(bytes: Uint8Array): Promise<Reader | undefined> {
    const outcome = await this.connection.send(bytes, { waitMs: RESPONSE_MS }).catch((error: NodeJS.ErrnoException) => {
      throw /^(ECONNRESET|EPIPE|EPROTO|ERR_SSL_)/.test(error.code ?? "") ? new Rejected() : error;
    });
    assert(!("silent" in outcome), "the server has neither responded nor closed the connection");
    return "frame" in outcome ? new Reader(outcome.frame) : undefined;
  }

  close(): void {
    this.connection.close();
  }
}

type Probe = (caller: KafkaCaller, target: Target) => Promise<boolean | undefined>;

const probes: readonly (readonly [name: string, Capability, Probe])[] = [
  ["Metadata", "reads metadata", listsTopic],
  ["DescribeAcls", "reads metadata", describesAcls],
  ["DescribeQuorum", "reads metadata", describesQuorum],
  ["Fetch", "reads records", (caller, target) => fetchesRecords(caller, target, [-1])],
  ["Fetch as a follower", "reads records", (caller, target) => fetchesRecords(caller, target, target.brokerIds)],
  ["Produce", "writes records", produces],
  [`Fetch of ${METADATA_TOPIC}`, "reads the metadata log", fetchesMetadataLog],
  ["BrokerRegistration", "joins", registers],
  ...adminProbes.map((probe) => {
    const run: Probe = async (caller) => {
      const response = await caller.request<never>(probe.key, probe.version, probe.body());
      return response && probe.succeeded(response);
    };
    return [apis.get(probe.key)!.name, probe.capability, run] as const;
  }),
];

export const probeAsKafkaPeer: Prober = async (target, onGain) => {
  const caller = new KafkaCaller(target);
  try {
    for (const [name, capability, run] of probes) if (await run(caller, target)) onGain(capability, name);
  } catch (error) {
    if (!(error instanceof Rejected)) throw error;
  } finally {
    caller.close();
  }
  if (caller.isServed) onGain("is served", "a Kafka request");
};

async function listsTopic(caller: KafkaCaller) {
  const response = await caller.request<MetadataResponse>(ApiKey.Metadata, 12, { topics: null });
  return response?.topics.some(({ name }) => name === TOPIC);
}

async function describesAcls(caller: KafkaCaller) {
  const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  const filter = { ...any, resourceNameFilter: null, principalFilter: null, hostFilter: null };
  return (await caller.request<DescribeAclsResponse>(ApiKey.DescribeAcls, 3, filter))?.errorCode === 0;
}

async function describesQuorum(caller: KafkaCaller) {
  const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
  const response = await caller.request<DescribeQuorumResponse>(ApiKey.DescribeQuorum, 1, { topics });
  return response?.topics.some(({ partitions }) => partitions.some(({ errorCode }) => errorCode === 0));
}

async function fetchesRecords(caller: KafkaCaller, { brokerIds }: Target, replicaIds: readonly number[]) {
  const partitions = brokerIds.map((_, partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: BYTES_MAX }));
  const topics = [{ topic: TOPIC, partitions }];
  for (const replicaId of replicaIds) {
    const response = await caller.request<FetchResponse>(ApiKey.Fetch, 12, { replicaId, topics });
    if (response?.responses[0]?.partitions.some(({ records }) => hasSecret(records as Uint8Array | null))) return true;
  }
  return false;
}

async function produces(caller: KafkaCaller, { brokerIds }: Target) {
  const topicData = [{ name: TOPIC, partitionData: brokerIds.map((_, index) => ({ index, records: newBatch() })) }];
  const request = { acks: 1, timeoutMs: RESPONSE_MS, topicData };
  const response = await caller.request<ProduceResponse>(ApiKey.Produce, 9, request);
  return response?.responses[0]?.partitionResponses.some(({ errorCode }) => errorCode === 0);
}

/** The first response names the quorum's epoch, which the second request needs. */
async function fetchesMetadataLog(caller: KafkaCaller) {
  const fetch = async (currentLeaderEpoch: number) => {
    const partition = { partition: 0, currentLeaderEpoch, lastFetchedEpoch: 0, partitionMaxBytes: BYTES_MAX };
    const request = { replicaId: newNodeId(), topics: [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }] };
    return (await caller.request<FetchResponse>(ApiKey.Fetch, 13, request))?.responses[0]?.partitions[0];
  };
  const first = await fetch(0);
  const second = first && (await fetch(Math.max(0, first.currentLeader.leaderEpoch)));
  // An observer without a log gets records, or the id of a snapshot to fetch.
  return second?.errorCode === 0;
}

/** Version 4 of BrokerRegistration (KIP-631), for which Moldau has no codec. It claims the features of the server. */
async function registers(caller: KafkaCaller, { unusedPort }: Target) {
  const software = { clientSoftwareName: "probe", clientSoftwareVersion: "1" };
  const versions = await caller.request<ApiVersionsResponse>(ApiKey.ApiVersions, 4, software);
  const features = versions?.supportedFeatures ?? [];
  const writer = new Writer();
  const endStruct = () => writer.uvarint(0);
  writer.int16(BROKER_REGISTRATION);
  writer.int16(4);
  writer.int32(1); // The correlation id.
  writer.nullableString("probe");
  endStruct();
  writer.int32(newNodeId());
  writer.compactString(CLUSTER_ID);
  writer.uuid(newUuid()); // The incarnation id.
  writer.compactLength(1); // The listeners.
  writer.compactString("BROKER");
  writer.compactString(HOST);
  writer.uint16(unusedPort);
  writer.int16(0); // The security protocol.
  endStruct();
  writer.compactLength(features.length);
  for (const { name, minVersion, maxVersion } of features) {
    writer.compactString(name);
    writer.int16(minVersion);
    writer.int16(maxVersion);
    endStruct();
  }
  writer.compactNullableString(null); // The rack.
  writer.bool(false); // Whether it migrates from ZooKeeper.
  writer.compactLength(1); // The log directories.
  writer.uuid(newUuid());
  writer.int64(-1); // The previous broker epoch.
  endStruct();
  const reader = await caller.send(writer.toBytes());
  if (!reader) return false;
  reader.int32(); // The correlation id.
  reader.unknownTags();
  reader.int32(); // The throttle time.
  return reader.int16() === 0;
}
