// What the probes with Kafka's protocol and those with Moldau's internal calls have in common.
import { randomBytes } from "node:crypto";
import type { Uuid } from "@moldau/base";
import {
  type AlterUserScramCredentialsResponse,
  ApiKey,
  type CreateAclsResponse,
  type CreateTopicsResponse,
  type DescribeConfigsResponse,
  type IncrementalAlterConfigsResponse,
} from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import type { Route } from "./callers";
import type { Capability } from "./comparison";

export const TOPIC = "payroll";
/** Every record of the authorized client contains this text. */
export const SECRET = "confidential-salary";
/** How long a probe waits. Silence is not taken for a rejection, and fails the test. */
export const RESPONSE_MS = 30_000;

export interface Target {
  readonly port: number;
  readonly route: Route;
  readonly topicId: Uuid;
  /** Each of them leads the partition with its index, and follows the others. */
  readonly brokerIds: readonly number[];
  /** A reserved port without a server, which a registration advertises. */
  readonly unusedPort: number;
}

/** Tries everything on one port by one route, and reports each probe that succeeds. */
export type Prober = (target: Target, onGain: (capability: Capability, probe: string) => void) => Promise<void>;

export interface AdminProbe {
  readonly key: number;
  readonly version: number;
  readonly capability: Capability;
  body(): object;
  succeeded(response: never): boolean;
}

let lastNodeId = 1000;
export const newNodeId = (): number => ++lastNodeId;
export const newUuid = () => randomBytes(16).toString("base64url") as Uuid;
export const newBatch = () => buildBatch({ records: [{ value: Buffer.from("forged"), timestamp: Date.now() }] });
export const hasSecret = (bytes: Uint8Array | null): boolean => bytes !== null && Buffer.from(bytes).includes(SECRET);

const newName = () => `probe-${randomBytes(6).toString("hex")}`;
const isAccepted = (results: readonly { errorCode: number }[]) => results.some(({ errorCode }) => errorCode === 0);
const topicResource = { resourceType: 2, resourceName: TOPIC };

/** An ACL that lets another user read a topic. */
export function aclOf(topic: string) {
  return { resourceType: 2, resourceName: topic, principal: "User:owner", host: "*", operation: 3, permissionType: 3 };
}

/** Requests that brokers and controllers both serve. No change gives a later probe more permissions. */
export const adminProbes: readonly AdminProbe[] = [
  {
    key: ApiKey.DescribeConfigs,
    version: 4,
    capability: "reads metadata",
    body: () => ({ resources: [{ ...topicResource, configurationKeys: null }] }),
    succeeded: ({ results }: DescribeConfigsResponse) => isAccepted(results),
  },
  {
    key: ApiKey.CreateTopics,
    version: 7,
    capability: "changes metadata",
    body: () => ({ topics: [{ name: newName(), numPartitions: 1, replicationFactor: 1 }] }),
    succeeded: ({ topics }: CreateTopicsResponse) => isAccepted(topics),
  },
  {
    key: ApiKey.IncrementalAlterConfigs,
    version: 1,
    capability: "changes metadata",
    body: () => ({ resources: [{ ...topicResource, configs: [{ name: "retention.ms", value: "-1" }] }] }),
    succeeded: ({ responses }: IncrementalAlterConfigsResponse) => isAccepted(responses),
  },
  {
    key: ApiKey.CreateAcls,
    version: 3,
    capability: "changes ACLs or users",
    body: () => ({ creations: [aclOf(newName())] }),
    succeeded: ({ results }: CreateAclsResponse) => isAccepted(results),
  },
  {
    key: ApiKey.AlterUserScramCredentials,
    version: 0,
    capability: "changes ACLs or users",
    body: () => ({
      upsertions: [
        { name: newName(), mechanism: 1, iterations: 4096, salt: randomBytes(16), saltedPassword: randomBytes(32) },
      ],
    }),
    succeeded: ({ results }: AlterUserScramCredentialsResponse) => isAccepted(results),
  },
];
