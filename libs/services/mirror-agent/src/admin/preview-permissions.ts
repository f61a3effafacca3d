import { hasCode, KafkaError } from "@moldau/base";
import type { MirrorNote, MirrorOptions } from "@moldau/extensions";
import { grantRemedy, noteAbout } from "../access/notes";
import type { Source } from "../source/source";

/** What the mirror's user lacks at the source for these topics, and for the list of groups. Source: KIP-430. */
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
  // Whoever sees a topic may describe it, so an empty list means that the source does not report operations.
  const lacking = (operation: string) =>
    topics.filter((name) => {
      const operations: readonly string[] = allowed.topics.get(name) ?? [];
      return operations.length > 0 && !operations.includes(operation);
    });
  const note = (level: MirrorNote["level"], operation: string, names: readonly string[], effect: string) =>
    noteAbout(names, { level, kind: "permission" }, (list) => {
      const remedy = grantRemedy(source, [operation], { type: "topic", names });
      return `The mirror's user lacks ${operation} on ${list}, ${effect}. ${remedy}`;
    });
  const unwritable = lacking("write").filter((name) => name !== options.schemaTopic);
  const notes = [
    ...note("problem", "Read", lacking("read"), "so the records cannot be copied"),
    ...note("problem", "DescribeConfigs", lacking("describe-configs"), "so the settings cannot be copied"),
    ...note("warning", "Write", unwritable, "which only moldau mirror cutover needs, to forward writes"),
  ];
  if (options.groups.length > 0 && !allowed.cluster.includes("describe")) {
    const remedy = grantRemedy(source, ["Describe"], { type: "group", names: ["*"] });
    const message = `The source lists only the groups on which the mirror's user has Describe, and no others are copied. ${remedy}`;
    notes.push({ level: "info", kind: "permission", subject: "", message });
  }
  return notes;
}
