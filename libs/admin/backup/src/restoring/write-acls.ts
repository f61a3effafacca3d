import { KafkaError } from "@moldau/base";
import type { Acl, AclOperation, Admin } from "@moldau/client";
import { BackupError, some, unless } from "../backup-error";
import { deniesByDefault } from "../default-access";
import type { Snapshot } from "../format/snapshot";
import { pollUntil } from "../work";
import { markerOf } from "./marker";
import type { RestoreOptions } from "./plan";

const PER_REQUEST = 1000;
const NEEDED: readonly AclOperation[] = ["read", "write", "describe-configs", "alter-configs"];

export async function writeAcls(admin: Admin, acls: readonly Acl[]): Promise<void> {
  for (const chunk of chunksOf(acls)) for (const { error } of await admin.createAcls(chunk)) if (error) throw error;
}

/**
 * A restore of some topics, or with a prefix, leaves the cluster's ACLs alone. Where a topic without ACLs is open to all users,
 * the plan gets the saved ones of each topic that the cluster has none for, under the topic's new name.
 */
export async function withClosingAcls(
  admin: Admin,
  snapshot: Snapshot,
  plan: Snapshot,
  options: RestoreOptions,
): Promise<Snapshot> {
  if (plan.acls.length > 0 || options.without?.includes("acls")) return plan;
  const aclsOf = (name: string, among: readonly Acl[]) =>
    among.filter(
      ({ resourceType, resourceName, patternType }) =>
        resourceType === "topic" &&
        (patternType === "prefixed" ? name.startsWith(resourceName) : [name, "*"].includes(resourceName)),
    );
  const saved = plan.topics.flatMap(({ name }) =>
    aclsOf(name.slice(options.prefix?.length), snapshot.acls).map((acl): Acl => ({
      ...acl,
      resourceName: name,
      patternType: "literal",
    })),
  );
  if (saved.length === 0 || (await deniesByDefault(admin))) return plan;
  const present = (await unless(admin.describeAcls({ resourceType: "topic" }), KafkaError.SECURITY_DISABLED)) ?? [];
  return { ...plan, acls: saved.filter(({ resourceName }) => aclsOf(resourceName, present).length === 0) };
}

/**
 * Writes the ACLs of topics before the topics exist, because a cluster with `allow.everyone.if.no.acl.found` opens a topic
 * without ACLs to all users. @throws BackupError if they shut this user out, after it has removed them again
 */
export async function writeTopicAcls(admin: Admin, plan: Snapshot, options: RestoreOptions): Promise<void> {
  const saved = plan.acls.filter(({ resourceType }) => resourceType === "topic");
  if (saved.length === 0) return;
  const lacking = async () => {
    const present = new Set((await admin.describeAcls({ resourceType: "topic" })).map(textOf));
    return saved.filter((acl) => !present.has(textOf(acl)));
  };
  const added = await lacking();
  await writeAcls(admin, added);
  const waiting = { timeoutMs: options.client.timeoutMs, signal: options.signal };
  await pollUntil(async () => (await lacking()).length === 0, waiting);

  const closed: string[] = [];
  for (const names of chunksOf([markerOf(plan), ...plan.topics.map(({ name }) => name)])) {
    const { topics } = await admin.authorizedOperations(names);
    closed.push(...names.filter((name) => !NEEDED.every((operation) => topics.get(name)?.includes(operation))));
  }
  if (closed.length === 0) return;
  for (const chunk of chunksOf(added)) await admin.deleteAcls(chunk as Parameters<Admin["deleteAcls"]>[0]);
  throw new BackupError(
    `with the backup's ACLs, this user may not fill ${some(closed)}; restore as a super user, or pass --without acls`,
  );
}

function textOf({ resourceName, patternType, principal, host, operation, permission }: Acl): string {
  return JSON.stringify([resourceName, patternType, principal, host, operation, permission]);
}

function* chunksOf<T>(items: readonly T[]): Generator<T[]> {
  for (let from = 0; from < items.length; from += PER_REQUEST) yield items.slice(from, from + PER_REQUEST);
}
