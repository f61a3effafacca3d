import { hasCode, KafkaError } from "@moldau/base";
import type { MirrorNote, MirrorOptions } from "@moldau/extensions";
import { mirrorNotes } from "@moldau/problems";
import { grantRemedy } from "../access/notes";
import type { Source } from "../source/source";

/**
 * Returns notes about the permissions that the mirror's user lacks at the source for these topics, and for the list of groups.
 * Source: KIP-430.
 */
export async function permissionNotes(
  source: Source,
  options: MirrorOptions,
  topics: readonly string[],
): Promise<MirrorNote[]> {
  const allowed = await source.admin.authorizedOperations(topics).catch((error: unknown) => {
    if (!hasCode(error, KafkaError.UNSUPPORTED_VERSION)) throw error;
  });
  if (allowed === undefined) {
    const message =
      "The source does not report permissions. The mirror's user needs Read and DescribeConfigs on the topics, and Write for a cut-over.";
    return [{ level: "info", kind: "permission", subject: "", message }];
  }
  // A user who sees a topic has at least Describe on it, so an empty list means that the source does not report operations.
  const lacking = (operation: string) =>
    topics.filter((name) => {
      const operations: readonly string[] = allowed.topics.get(name) ?? [];
      return operations.length > 0 && !operations.includes(operation);
    });
  const lack = <Operation extends string>(operation: Operation, names: readonly string[]) => ({
    operation,
    names,
    grant: grantRemedy(source, [operation], { type: "topic", names }),
  });
  const unwritable = lacking("write").filter((name) => name !== options.schemaTopic);
  const notes = [
    ...mirrorNotes("source-topics-unreadable", lack("Read", lacking("read"))),
    ...mirrorNotes("source-topics-unreadable", lack("DescribeConfigs", lacking("describe-configs"))),
    ...mirrorNotes("source-topics-unwritable", lack("Write", unwritable)),
  ];
  if (options.groups.length > 0 && !allowed.cluster.includes("describe")) {
    const remedy = grantRemedy(source, ["Describe"], { type: "group", names: ["*"] });
    const message = `The source lists only the groups on which the mirror's user has Describe, and no others are copied. ${remedy}`;
    notes.push({ level: "info", kind: "permission", subject: "", message });
  }
  return notes;
}
