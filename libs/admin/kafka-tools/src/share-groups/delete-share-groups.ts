// kafka-share-groups --delete and --delete-offsets.
import { isKafkaClientError } from "@moldau/admin-kit";
import type { Admin } from "@moldau/client";
import { row, widthOf } from "../columns";
import { messageOf, toText } from "../java-error";
import type { ToolRun } from "../tool";

/** `--delete`: deletes the empty share groups among these, and prints why the others remain. */
export async function deleteShareGroups(tool: ToolRun, admin: Admin, ids: readonly string[]): Promise<void> {
  const { print } = tool;
  const states = new Map((await admin.listGroups({ types: ["Share"] })).map(({ groupId, state }) => [groupId, state]));
  const failureOf = async (id: string): Promise<string | undefined> => {
    // DeleteGroups would also delete a group of another type.
    if (!states.has(id))
      return `org.apache.kafka.common.errors.GroupIdNotFoundException: Group '${id}' is not a share group.`;
    if (states.get(id) !== "Empty") {
      return `org.apache.kafka.common.errors.GroupNotEmptyException: Share group '${id}' is not EMPTY.`;
    }
    try {
      await admin.deleteGroup(id);
      return undefined;
    } catch (error) {
      if (!isKafkaClientError(error)) throw error;
      return toText(error);
    }
  };
  const failures = await Promise.all(ids.map(failureOf));
  const deleted = ids.flatMap((id, i) => (failures[i] === undefined ? `'${id}'` : []));
  if (deleted.length === ids.length) {
    return print(`Deletion of requested share groups (${deleted.join(", ")}) was successful.`);
  }
  print("\nError: Deletion of some share groups failed:");
  ids.forEach(
    (id, i) => failures[i] !== undefined && print(`* Group '${id}' could not be deleted due to: ${failures[i]}`),
  );
  if (deleted.length > 0) print(`\nThese share groups were deleted successfully: ${deleted.join(", ")}`);
}

/** `--delete-offsets`: prints the outcome for each topic. An error of the group is that of all topics. */
export async function deleteShareOffsets({ options, print }: ToolRun, admin: Admin): Promise<void> {
  const topics = [...new Set(options.values("topic"))].sort();
  const outcomes = await admin.deleteShareGroupOffsets(options.required("group"), topics).catch((error: unknown) => {
    if (!isKafkaClientError(error)) throw error;
    print(`\nError: ${messageOf(error)}`);
    return topics.map((topic) => ({ topic, error }));
  });
  const errors = new Map(outcomes.map(({ topic, error }) => [topic, error]));
  const widths = [widthOf(15, topics)];
  print(`\n${row(["TOPIC", "STATUS"], widths)}`);
  for (const topic of topics) {
    print(row([topic, errors.get(topic) ? `Error: ${messageOf(errors.get(topic))}` : "Successful"], widths));
  }
}
