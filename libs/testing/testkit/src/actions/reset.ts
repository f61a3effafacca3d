import { hasCode } from "@moldau/base";
import { isServiceTopic } from "@moldau/extensions";
import { type Admin, KafkaError } from "@moldau/client";
import type { ClusterFacts } from "../control";
import { membersOf } from "./groups";
import { resetServices } from "./reset-services";

/** The services elect their leaders in groups of other protocol types. */
const CLIENT_PROTOCOLS = ["", "consumer", "share", "streams"];
/** ConfigSource.DYNAMIC_GROUP_CONFIG. */
const GROUP_SOURCE = 8;

export async function deleteEverything(admin: Admin, facts: ClusterFacts): Promise<void> {
  await resetServices(facts);
  const [topics, groups, configured] = await Promise.all([
    admin.listTopics(),
    admin.listGroups(),
    admin.listConfigResources(["group"]),
  ]);
  const ofClients = groups.filter(({ protocolType }) => CLIENT_PROTOCOLS.includes(protocolType));
  await Promise.all(ofClients.map((group) => deleteGroup(admin, group)));
  await Promise.all(configured.map(({ name }) => deleteGroupSettings(admin, name)));
  for (const workload of (await admin.describeWorkloads())?.workloads ?? [])
    if (workload.kind === "streams" || workload.kind === "queue")
      await admin.changeWorkload({ action: "remove", workload });
  const names = topics.filter(({ name, internal }) => !internal && !isServiceTopic(name)).map(({ name }) => name);
  for (const { error } of await admin.deleteTopics(names)) {
    if (error !== null && error.code !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION) throw new Error(error.message);
  }
}

async function deleteGroup(
  admin: Admin,
  { groupId, state, type }: Record<"groupId" | "state" | "type", string>,
): Promise<void> {
  try {
    if (state !== "Empty") {
      for (const { memberId } of await membersOf(admin, { groupId, type })) {
        await admin.removeGroupMember(groupId, memberId).catch(ignore(KafkaError.UNKNOWN_MEMBER_ID));
      }
    }
    await admin.deleteGroup(groupId).catch(ignore(KafkaError.GROUP_ID_NOT_FOUND));
  } catch (error) {
    if (!hasCode(error, KafkaError.NON_EMPTY_GROUP)) throw error;
    throw new Error(`a member rejoined group ${groupId}; close the group's consumers before reset()`, { cause: error });
  }
}

/** As in Kafka, a group's settings outlive the group. */
async function deleteGroupSettings(admin: Admin, groupId: string): Promise<void> {
  const resource = { type: "group", name: groupId } as const;
  const own = (await admin.describeConfigs(resource)).filter(({ source }) => source === GROUP_SOURCE);
  if (own.length > 0) await admin.alterConfigs(resource, Object.fromEntries(own.map(({ name }) => [name, null])));
}

function ignore(code: number): (error: unknown) => void {
  return (error) => {
    if (!hasCode(error, code)) throw error;
  };
}
