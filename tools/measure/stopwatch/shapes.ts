// Generates large requests for any API from its schema, so that new fields and APIs need no change here.
import { ZERO_UUID } from "@moldau/base";
import { buildBatch } from "@moldau/record-batch";
import { type Field, inVersion, isNullable, type Message } from "../../../libs/wire/protocol/src/testing/schema";

/** Contents of the cluster. */
export interface ClusterContents {
  topics: readonly { name: string; id: string }[];
  partitionsPerTopic: number;
  groups: readonly string[];
  transactionalIds: readonly string[];
}

/** Size and contents of the arrays in a request. */
export interface Shape {
  label: string;
  /** Elements of the outer arrays (null: nullable arrays are null); `inner` is that of each array inside them. */
  outer: number | null;
  inner: number;
  /** Existing names in turn, one name repeatedly, unknown names, or unknown names of the maximum length. */
  names: "known" | "same" | "unknown" | "longest";
}

/** The length of a non-compact string has 15 bits. */
const longestName = "x".repeat(32_767);
const longestCount = 300;

export function shapesOf(message: Message, version: number, contents: ClusterContents, elements: number): Shape[] {
  const arrays = message.fields.filter((field) => field.isArray && inVersion(field, version));
  if (arrays.length === 0) return [{ label: "as it is", outer: 0, inner: 0, names: "known" }];
  const nested = arrays.some((field) =>
    innerFields(message, field).some((inner) => inner.isArray && inVersion(inner, version)),
  );
  const count = elements.toLocaleString("en");
  const whole: Shape[] = arrays.some((field) => isNullable(field, version))
    ? [{ label: "null for everything", outer: null, inner: 0, names: "known" }]
    : [];
  return [
    ...whole,
    { label: "empty arrays", outer: 0, inner: 0, names: "known" },
    { label: "all that there is", outer: contents.topics.length, inner: contents.partitionsPerTopic, names: "known" },
    { label: `${count} names that do not exist`, outer: elements, inner: 1, names: "unknown" },
    { label: `the same name ${count} times`, outer: elements, inner: 1, names: "same" },
    ...(nested ? [{ label: `${count} in one`, outer: 1, inner: elements, names: "known" } as const] : []),
    { label: `${longestCount} names of 32 KB`, outer: longestCount, inner: 1, names: "longest" },
  ];
}

function innerFields(message: Message, field: Field): readonly Field[] {
  return typeof field.type === "object" ? message.structs.get(field.type.struct)!.fields : [];
}

const aConfig = { name: "retention.ms", configOperation: 0, value: "86400000" };
const aQuota = { key: "producer_byte_rate", value: 1e9, remove: false };

let batch: Uint8Array | undefined;
const oneRecord = () => (batch ??= buildBatch({ records: [{ value: new Uint8Array(10), timestamp: 1 }] }));

/** The body of a request of this shape, with `validateOnly` if it has that field. */
export function draftOf(
  message: Message,
  version: number,
  shape: Shape,
  contents: ClusterContents,
): Record<string, unknown> {
  const fill = (fields: readonly Field[], depth: number, outer: number): Record<string, unknown> =>
    Object.fromEntries(
      fields
        .filter((field) => inVersion(field, version) && field.tag === undefined)
        .map((field) => [field.name, field.isArray ? listOf(field, depth) : one(field, outer, depth)]),
    );
  const listOf = (field: Field, depth: number): unknown => {
    if (field.name === "replicas") return [1];
    if (field.name === "configurationKeys") return null;
    // Other values would make the request invalid, and the server would refuse it before doing any work.
    if (field.name === "forgottenTopicsData" || field.name === "assignments") return [];
    if (shape.outer === null && isNullable(field, version)) return null;
    // If the outer array is long, each inner one has a single element.
    const length = (depth === 0 ? shape.outer : depth === 1 || shape.outer !== 1 ? shape.inner : 1) ?? 0;
    return Array.from({ length }, (_, at) => one(field, at, depth + 1));
  };
  const one = (field: Field, at: number, depth: number): unknown => {
    if (typeof field.type === "object") {
      const { name, fields } = message.structs.get(field.type.struct)!;
      // A request names a topic either by name or by id.
      const byName =
        shape.names !== "known" &&
        ["name", "topicId"].every((each) => fields.some((inner) => inner.name === each && inVersion(inner, version)));
      return {
        ...fill(fields, depth, at),
        ...(/Config$/.test(name) ? aConfig : {}),
        ...(name === "OpData" ? aQuota : {}),
        ...(byName ? { topicId: ZERO_UUID } : {}),
      };
    }
    return valueOf(field, shape.names === "same" ? 0 : at, depth === 0 ? "known" : shape.names, contents);
  };
  return fill(message.fields, 0, 0);
}

function valueOf(field: Field, at: number, names: Shape["names"], contents: ClusterContents): unknown {
  const { name, type } = field;
  const inTurn = <T>(list: readonly T[]): T => list[at % list.length]!;
  switch (type) {
    case "string":
      if (/^(instanceId|groupInstanceId|rackId|reason|serverAssignor|subscribedTopicRegex|clusterId)$/.test(name))
        return null;
      if (/^(memberId|protocolType|rack)$/.test(name)) return "";
      if (name === "entityType") return "user";
      if (names === "longest") return longestName.slice(String(at).length) + at;
      if (names === "unknown") return `unknown-${at}`;
      if (/group|key/i.test(name)) return inTurn(contents.groups);
      if (/transactionalId/i.test(name)) return inTurn(contents.transactionalIds);
      return inTurn(contents.topics).name;
    case "uuid":
      return names === "known" || names === "same"
        ? inTurn(contents.topics).id
        : Buffer.from(`${at}`.padStart(16, "0")).toString("base64url");
    case "bool":
      return !/allowAutoTopicCreation|requireStable/.test(name);
    case "bytes":
      return new Uint8Array(10);
    case "records":
      return oneRecord();
    case "int64":
    case "float64":
      return /timestamp|offset/i.test(name) ? -1 : 0;
    default:
      if (/partition|index/i.test(name) && !/numPartitions|limit/i.test(name)) return at;
      if (/timeoutMs/i.test(name)) return 10_000;
      return scalars[name] ?? 0;
  }
}

/** Fields for which 0 would give the server nothing to do. */
const scalars: Readonly<Record<string, number>> = {
  resourceType: 2,
  numPartitions: 1,
  replicationFactor: 1,
  count: 20,
  acks: -1,
  maxBytes: 100_000_000,
  partitionMaxBytes: 1_000_000,
  responsePartitionLimit: 2_000,
  replicaId: -1,
  generationIdOrMemberEpoch: -1,
  memberEpoch: -1,
  endpointType: 1,
  sessionEpoch: -1,
  leaderEpoch: -1,
  currentLeaderEpoch: -1,
};
