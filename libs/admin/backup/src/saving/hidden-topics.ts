// A cluster omits the topics that a user may not describe from its lists, without a sign. It does report the user's permissions
// for any name, whether or not such a topic exists. Names that match the same ACLs have the same permissions, so one name for
// each resource of an ACL, and one that matches none, show whether a topic could be hidden.
import { randomUUID } from "node:crypto";
import { hasCode, KafkaError } from "@moldau/base";
import type { Acl, Admin } from "@moldau/client";
import { BackupError, some, unless } from "../backup-error";
import { matcherOf, type Selection } from "../selection";

const NAMES_PER_REQUEST = 1000;
const INTERNAL_TOPIC = /^__(consumer_offsets|transaction_state|share_group_state)$/;

type Resource = Pick<Acl, "resourceName" | "patternType">;

/** @throws BackupError unless this user may describe every topic that the selection could match */
export async function requireVisibleTopics(admin: Admin, selection: Selection): Promise<void> {
  // A hidden topic that is named in full fails as one that does not exist.
  if (selection.topics?.every((name) => !name.includes("*"))) return;
  const { SECURITY_DISABLED, UNSUPPORTED_VERSION, CLUSTER_AUTHORIZATION_FAILED } = KafkaError;
  const acls = await unless(
    admin.describeAcls({ resourceType: "topic" }),
    SECURITY_DISABLED,
    UNSUPPORTED_VERSION,
  ).catch((error: unknown) => {
    if (!hasCode(error, CLUSTER_AUTHORIZATION_FAILED)) throw error;
    throw new BackupError(
      "this user may not read the ACLs, which could hide topics from it; give it Describe on the cluster, or name each topic in full with --topic",
    );
  });
  if (acls === undefined) return;
  const filler = randomUUID().slice(0, 8);
  const names = sampleNames(selection, acls, filler);
  const hidden: string[] = [];
  for (let from = 0; from < names.length; from += NAMES_PER_REQUEST) {
    const asked = names.slice(from, from + NAMES_PER_REQUEST);
    const { topics } = await admin.authorizedOperations(asked);
    hidden.push(...asked.filter((name) => !topics.get(name)?.includes("describe")));
  }
  if (hidden.length === 0) return;
  throw new BackupError(
    `this user may not describe all topics that match ${some(hidden.map((name) => name.replace(filler, "*")))}, so the backup could lack some; ` +
      "give it Read on them, or choose others with --topic or --exclude",
  );
}

/** @throws BackupError if topics that have left the cluster's list during the backup are only hidden now */
export async function requireDeleted(admin: Admin, names: readonly string[]): Promise<void> {
  for (const name of names) {
    await unless(admin.describeTopics([name]), KafkaError.UNKNOWN_TOPIC_OR_PARTITION).catch((error: unknown) => {
      if (!hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED)) throw error;
      throw new BackupError(`this user has lost its permissions for ${name} during the backup`);
    });
  }
}

/** Returns a selected name for each set of names that the ACLs can tell apart. `filler` is a text that no ACL has. */
export function sampleNames(
  { topics = ["*"], exclude = [] }: Selection,
  acls: readonly Resource[],
  filler: string,
): string[] {
  const namesOf = (type: Acl["patternType"]) =>
    acls.flatMap((acl) => (acl.patternType === type ? acl.resourceName : []));
  const [literals, prefixes] = [namesOf("literal").filter((name) => name !== "*"), namesOf("prefixed")];
  const samples = topics.flatMap((pattern) => {
    const [head = "", ...rest] = pattern.split("*");
    if (rest.length === 0) return [];
    const starts = [head, ...prefixes.filter((prefix) => prefix.startsWith(head))];
    const matches = matcherOf(pattern);
    return [...starts.map((start) => start + filler + rest.join("")), ...literals.filter((name) => matches({ name }))];
  });
  const exclusions = exclude.map(matcherOf);
  return [...new Set(samples)].filter(
    (name) => !INTERNAL_TOPIC.test(name) && !exclusions.some((each) => each({ name })),
  );
}
