// The actions of kafka-streams-groups that change a group. All of them need a group without members.
import { isKafkaClientError } from "@moldau/admin-kit";
import { KafkaError } from "@moldau/base";
import type { Admin, StreamsGroupDescription, TopicPartitionName } from "@moldau/client";
import { deleteOffsets } from "../consumer-groups/delete-offsets";
import {
  committedBy,
  keyOf,
  type NewOffset,
  planFor,
  planFromFile,
  printPlans,
} from "../consumer-groups/reset-offsets";
import { byTopicAndPartition, partitionsInScope } from "../consumer-groups/topic-scope";
import { toText } from "../java-error";
import type { ToolRun } from "../tool";
import { ToolUsageError } from "../tool-error";
import { isStreamsTopic } from "./streams-reset-tool";

const quoted = (ids: readonly string[]): string => `'${ids.join("', '")}'`;

/** `--reset-offsets`: computes the new offsets; `--execute` commits them and deletes the chosen internal topics. */
export async function resetStreamsOffsets(tool: ToolRun, admin: Admin, ids: readonly string[]): Promise<void> {
  const { options, print } = tool;
  const plans = new Map<string, NewOffset[]>();
  const files = await planFromFile(tool);
  for (const groupId of ids) {
    const group = await findGroup(admin, groupId);
    if (group !== undefined && group.state !== "Empty") {
      print(
        `\nError: Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${group.state}.`,
      );
      plans.set(groupId, []);
      continue;
    }
    const partitions = await partitionsToReset(tool, admin, groupId);
    const plan = (await planFor(tool, admin, { groupId, partitions, files })).sort(byTopicAndPartition);
    plans.set(groupId, plan);
    if (!options.has("execute")) continue;
    if (plan.length > 0) await admin.commitOffsets(groupId, plan);
    if (group === undefined) continue;
    const topics = options.has("delete-all-internal-topics")
      ? internalTopicsOf(tool, group)
      : options.values("delete-internal-topic");
    const error = await deleteTopics(admin, topics);
    if (error) print(`\nError: Deleting internal topics for group '${groupId}' failed due to ${toText(error)}`);
  }
  printPlans(tool, plans);
}

async function partitionsToReset({ options, print }: ToolRun, admin: Admin, groupId: string) {
  if (options.has("all-input-topics")) return committedInputs(admin, groupId);
  if (options.has("input-topic")) {
    const partitions = await partitionsInScope(admin, options.values("input-topic"));
    const committed = await committedBy(admin, groupId);
    if (partitions.every((at) => committed.has(keyOf(at)))) return partitions;
    print(`\nError: One or more topics are not part of the group '${groupId}'.`);
  } else if (!options.has("from-file")) {
    throw new ToolUsageError("One of the reset scopes should be defined: --all-input-topics, --input-topic.");
  }
  return [];
}

/** `--delete-offsets`. */
export async function deleteStreamsOffsets(tool: ToolRun, admin: Admin): Promise<void> {
  const { options } = tool;
  const scopes = options.has("all-input-topics")
    ? (await committedInputs(admin, options.required("group"))).map(keyOf)
    : options.values("input-topic");
  return deleteOffsets(tool, admin, scopes);
}

/** `--delete`: deletes each group separately, and prints the reasons of failures. */
export async function deleteStreamsGroups(tool: ToolRun, admin: Admin, ids: readonly string[]): Promise<void> {
  const { options, print } = tool;
  const failures: string[] = [];
  const deleted: StreamsGroupDescription[] = [];
  for (const groupId of ids) {
    const group = await findGroup(admin, groupId);
    const reason = await deleteGroup(admin, groupId, group);
    if (reason === undefined) deleted.push(group!);
    else failures.push(`* Group '${groupId}' could not be deleted due to: ${reason}`);
  }
  const deletedIds = quoted(deleted.map(({ groupId }) => groupId));
  if (failures.length === 0) print(`Deletion of requested streams groups (${deletedIds}) was successful.`);
  else {
    print(["\nError: Deletion of some streams groups failed:", ...failures].join("\n"));
    if (deleted.length > 0) print(`\nThese streams groups were deleted successfully: ${deletedIds}.`);
  }
  if (options.has("delete-all-internal-topics")) await deleteTopicsOfGroups(tool, admin, deleted);
}

/** Returns the reason of a failure, in the words of Kafka's tool. */
async function deleteGroup(
  admin: Admin,
  groupId: string,
  group?: StreamsGroupDescription,
): Promise<string | undefined> {
  if (group === undefined) {
    return `java.lang.IllegalArgumentException: Group '${groupId}' does not exist or is not a streams group.`;
  }
  if (group.state !== "Empty") {
    return `org.apache.kafka.common.errors.GroupNotEmptyException: Streams group '${groupId}' is not EMPTY.`;
  }
  return admin.deleteGroup(groupId).then(() => undefined, toText);
}

async function deleteTopicsOfGroups(tool: ToolRun, admin: Admin, groups: readonly StreamsGroupDescription[]) {
  const failures: string[] = [];
  const cleaned: string[] = [];
  for (const group of groups) {
    const topics = internalTopicsOf(tool, group);
    const error = await deleteTopics(admin, topics);
    if (error) {
      failures.push(
        `* Internal topics of the streams group '${group.groupId}' could not be deleted due to: ${toText(error)}`,
      );
    } else if (topics.length > 0) cleaned.push(group.groupId);
  }
  if (failures.length > 0) tool.print(["Deletion of some associated internal topics failed:", ...failures].join("\n"));
  else if (cleaned.length > 0) {
    tool.print(`Deletion of associated internal topics of the streams groups (${quoted(cleaned)}) was successful.`);
  }
}

/** Tries every topic, and returns the first error. */
async function deleteTopics(admin: Admin, topics: readonly string[]): Promise<unknown> {
  const outcomes = await Promise.allSettled(topics.map((topic) => admin.deleteTopic(topic)));
  return outcomes.find((outcome) => outcome.status === "rejected")?.reason;
}

/**
 * Returns the internal topics that may be deleted with a group. A topology can use a source topic as a changelog, or name
 * any topic as internal. Neither is deleted.
 */
function internalTopicsOf({ print }: ToolRun, { groupId, subtopologies }: StreamsGroupDescription): string[] {
  const sources = new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
  const declared = subtopologies.flatMap((each) => [...each.repartitionSourceTopics, ...each.changelogTopics]);
  return [...new Set(declared.map(({ name }) => name))].filter((name) => {
    if (sources.has(name)) return false;
    if (isStreamsTopic(name, groupId)) return true;
    print(
      `\nError: The internal topic '${name}' is not inferred as internal and thus will not be deleted with the group '${groupId}'.`,
    );
    return false;
  });
}

/** The partitions of the topology's source topics that have committed offsets. */
async function committedInputs(admin: Admin, groupId: string): Promise<TopicPartitionName[]> {
  const [[group], committed] = await Promise.all([
    admin.describeStreamsGroups([groupId]),
    admin.committedOffsets(groupId),
  ]);
  const sources = new Set(group!.subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
  return committed
    .filter(({ topic, offset }) => offset >= 0 && sources.has(topic))
    .map(({ topic, partition }) => ({ topic, partition }));
}

async function findGroup(admin: Admin, groupId: string): Promise<StreamsGroupDescription | undefined> {
  try {
    return (await admin.describeStreamsGroups([groupId]))[0];
  } catch (error) {
    if (isKafkaClientError(error) && error.code === KafkaError.GROUP_ID_NOT_FOUND) return undefined;
    throw error;
  }
}
