// What the instances of an application send each other in a rebalance: JSON in the user data of the consumer protocol.
import { consumerProtocol, type TopicPartitionName } from "@moldau/client";
import { type AssignmentRules, assignTasks, type MemberState, type MemberTasks, type TaskKey } from "@moldau/topology";

/** The protocol may gain fields. Any other change needs a new protocol name, which members offer beside this one. */
export const PROTOCOL_NAME = "moldau-streams";

export interface MemberData extends Omit<MemberState, "memberId"> {
  readonly transactionalId: string;
  readonly endpoint?: string | undefined;
  /** The inputs of the topology whose application id is the group id, for tools. */
  readonly inputs: readonly { readonly topic: string; readonly partitions: number; readonly subtopology: number }[];
}

export interface Assignment extends MemberTasks {
  /** The version of each topology that the group runs. */
  readonly versions: readonly (readonly [name: string, version: string])[];
  /** The tasks that are moving between members. */
  readonly inTransit: readonly TaskKey[];
  /** The transactional ids of all members. */
  readonly members: readonly string[];
  /** The members that serve queries. */
  readonly hosts: readonly { readonly endpoint: string; readonly active: TaskKey[]; readonly standby: TaskKey[] }[];
}

export function writeMemberData(data: MemberData): Uint8Array {
  return consumerProtocol.writeSubscription({ topics: data.inputs.map(({ topic }) => topic), userData: encode(data) });
}

export function readMemberData(bytes: Uint8Array): MemberData {
  return decode(consumerProtocol.readSubscription(bytes).userData);
}

export function readAssignment(bytes: Uint8Array): Assignment {
  return decode(consumerProtocol.readAssignment(bytes).userData);
}

/** Computes the assignments on the group leader, from the members' data alone. The leader need not know the topologies. */
export function computeAssignments(
  groupId: string,
  members: readonly (MemberData & MemberState)[],
  rules: AssignmentRules,
): { memberId: string; assignment: Uint8Array }[] {
  const { members: tasks, topologies, inTransit } = assignTasks(members, rules);
  const versions = [...topologies.values()].map(({ name, version }) => [name, version] as const);
  const hosts = members.flatMap(({ memberId, endpoint }) => {
    const { active, standby } = tasks.get(memberId)!;
    return endpoint === undefined ? [] : [{ endpoint, active, standby }];
  });
  const ids = members.map(({ transactionalId }) => transactionalId);
  return members.map(({ memberId, inputs }) => {
    const mine = tasks.get(memberId)!;
    const partitions = taskIdsOf(groupId, mine.active).flatMap((id) => partitionsOf(id, inputs));
    const userData = encode({ ...mine, versions, inTransit, hosts, members: ids } satisfies Assignment);
    return { memberId, assignment: consumerProtocol.writeAssignment({ partitions, userData }) };
  });
}

/** The ids, such as `1_4`, of the tasks that belong to this topology. */
export function taskIdsOf(applicationId: string, keys: readonly TaskKey[]): string[] {
  const prefix = `${applicationId}/`;
  return keys.filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
}

function partitionsOf(taskId: string, inputs: MemberData["inputs"]): TopicPartitionName[] {
  const [subtopology, partition] = taskId.split("_").map(Number) as [number, number];
  return inputs
    .filter((input) => input.subtopology === subtopology && partition < input.partitions)
    .map(({ topic }) => ({ topic, partition }));
}

function encode(data: object): Uint8Array {
  return Buffer.from(JSON.stringify(data));
}

function decode<T>(userData: Uint8Array | null | undefined): T {
  return JSON.parse(Buffer.from(userData ?? []).toString()) as T;
}
