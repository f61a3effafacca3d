import { countText, hasCode, KafkaError, kafkaErrorName } from "@moldau/base";
import type { MirrorNote, MirrorOptions } from "@moldau/extensions";
import { clusterAclPolicy, type MirrorAcl, mirrorsOfAcl, topicsOfMirror } from "@moldau/metadata";
import { aclPrefixOf, type AclScope, type AclVerdict, aclVerdict, selectsTopic } from "@moldau/mirror";
import { ApiKey, readDescribeAclsResponse, writeDescribeAclsRequest } from "@moldau/protocol";
import { AclOperation, AclPatternType, AclPermission, AclResourceType, wordOfCode } from "@moldau/security";
import { listed, mirrorNote, mirrorNotes } from "@moldau/problems";
import { callOf } from "../calls";
import type { LocalCluster } from "../local-cluster";
import { MirrorError } from "../mirror-error";
import type { Source } from "../source/source";
import { missingAccounts } from "./missing-accounts";
import { grantRemedy, infoAbout } from "./notes";

// Version 0 omits prefixed ACLs.
const describeAcls = callOf(ApiKey.DescribeAcls, writeDescribeAclsRequest, readDescribeAclsResponse, { min: 1 });
const ALL_ACLS = {
  resourceTypeFilter: AclResourceType.ANY,
  resourceNameFilter: null,
  patternTypeFilter: AclPatternType.ANY,
  principalFilter: null,
  hostFilter: null,
  operation: AclOperation.ANY,
  permissionType: AclPermission.ANY,
};

interface SourceAcls {
  /** The ACLs that this cluster should have; undefined if they are unknown, or cannot be copied. */
  readonly wanted: readonly MirrorAcl[] | undefined;
  /** The mirror's topics that are closed at the source, but that every client could read here with only the wanted ACLs. */
  readonly exposed: readonly string[];
  readonly notes: MirrorNote[];
}

interface AclsOfMirror {
  readonly name: string;
  readonly options: MirrorOptions;
  readonly isFailback?: boolean;
  /** The topics that the mirror would take in a preview, even if this cluster has them now. */
  readonly topics?: readonly string[];
}

/** Whether a topic without ACLs is closed in this cluster. */
export function deniesByDefault({ context, image }: LocalCluster): boolean {
  const opensUncovered =
    clusterAclPolicy(image)?.opensUncovered === true || context.config.boolean("allow.everyone.if.no.acl.found");
  return context.access.isOn && !opensUncovered;
}

/** Returns all ACLs of the source, or why it lists none. Only a source with an authorizer denies the request. */
export async function listSourceAcls(source: Source): Promise<MirrorAcl[] | "no-authorizer" | "denied"> {
  const { errorCode, resources } = await source.client.requestAny(describeAcls, ALL_ACLS);
  if (errorCode === KafkaError.SECURITY_DISABLED) return "no-authorizer";
  if (errorCode === KafkaError.CLUSTER_AUTHORIZATION_FAILED) return "denied";
  if (errorCode !== KafkaError.NONE)
    throw new MirrorError(`The source did not list its ACLs: ${kafkaErrorName(errorCode)}.`);
  return resources.flatMap(({ resourceType, resourceName, patternType, acls }) =>
    acls.map(({ principal, host, operation, permissionType }) => {
      return { resourceType, resourceName, patternType, principal, host, operation, permissionType };
    }),
  );
}

/**
 * Reads the source's ACLs, and selects those that the mirror should copy. The notes explain what is skipped, and why. It
 * changes nothing, and rejects if the source does not respond.
 */
export async function readSourceAcls(local: LocalCluster, source: Source, mirror: AclsOfMirror): Promise<SourceAcls> {
  const atSource = await listSourceAcls(source);
  const hasAuthorizer = local.context.access.isOn;
  const without = (...notes: MirrorNote[]): SourceAcls => ({ wanted: undefined, exposed: [], notes });
  if (atSource === "no-authorizer") return hasAuthorizer ? without(mirrorNote("acls-absent-at-source", {})) : without();
  if (!hasAuthorizer) return without(mirrorNote("acls-unenforced", { hasAuthorizer }));
  if (atSource === "denied") {
    const denied = mirrorNote("acls-denied", { grant: grantRemedy(source, ["Describe"], "cluster") });
    return deniesByDefault(local) ? without(denied) : without(mirrorNote("acls-unenforced", { hasAuthorizer }), denied);
  }
  const scope = scopeOf(local, mirror);
  const sorted: Record<AclVerdict, MirrorAcl[]> = { copied: [], unselected: [], administrative: [], invalid: [] };
  for (const acl of atSource) sorted[aclVerdict(acl, scope)].push(acl);
  const exposed = await exposedTopics(local, source, { scope, atSource, copied: sorted.copied });
  const notes = [
    ...(exposed.length > 0 ? [mirrorNote("acls-unenforced", { hasAuthorizer, topics: exposed })] : []),
    ...skippedNotes(sorted),
    ...widerNotes(sorted.copied, scope),
    ...(await missingAccounts(local, source, sorted.copied)),
  ];
  return { wanted: sorted.copied, exposed, notes };
}

async function exposedTopics(
  local: LocalCluster,
  source: Source,
  { scope, atSource, copied }: { scope: AclScope } & Record<"atSource" | "copied", readonly MirrorAcl[]>,
): Promise<string[]> {
  if (deniesByDefault(local)) return [];
  const { image } = local;
  const lasting = [...copied, ...image.acls.values().filter(({ id }) => mirrorsOfAcl(image, id).length === 0)];
  const uncovered = [...scope.mirroredTopics].filter((topic) => !covers(lasting, topic));
  return uncovered.length === 0 ? [] : uncovered.filter(await closedAtSource(source, atSource)).sort();
}

/**
 * Returns a test for whether a source with an authorizer keeps a topic from some client. A topic without ACLs counts as closed
 * unless the source reports that it allows everyone. Apache Kafka hides the value of that key, so all of its topics count.
 */
export async function closedAtSource(source: Source, acls: readonly MirrorAcl[]): Promise<(topic: string) => boolean> {
  const nodeId = Math.min(...(await source.admin.describeCluster()).nodes.map((node) => node.nodeId));
  const settings = await unlessDenied(source.admin.describeConfigs({ type: "broker", name: `${nodeId}` }));
  const valueOf = (key: string) => settings.find(({ name }) => name === key)?.value ?? "";
  // A node without an authorizer of its own ignores its value of the key.
  const allowsEveryone =
    valueOf("authorizer.class.name") !== "" && /^true$/i.test(valueOf("allow.everyone.if.no.acl.found"));
  return (topic) => !allowsEveryone || covers(acls, topic);
}

function unlessDenied<T>(request: Promise<T[]>): Promise<T[]> {
  return request.catch((error: unknown) => {
    if (hasCode(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED)) return [];
    throw error;
  });
}

/** Whether any of the ACLs is about the topic, so that `allow.everyone.if.no.acl.found` does not apply to it. */
export function covers(acls: Iterable<MirrorAcl>, topic: string): boolean {
  for (const acl of acls) {
    if (acl.resourceType !== AclResourceType.TOPIC) continue;
    const prefix = aclPrefixOf(acl);
    if (prefix === undefined ? acl.resourceName === topic : topic.startsWith(prefix)) return true;
  }
  return false;
}

/** Divides this cluster's topics into the mirror's and the local ones, which decides whether an ACL is copied. */
export function scopeOf({ image }: LocalCluster, { name, options, isFailback, topics = [] }: AclsOfMirror): AclScope {
  const mirroredTopics = new Set([...topics, ...topicsOfMirror(image, name).map(({ topic }) => topic.name)]);
  // A failback freezes its topics one by one, and they keep their ACLs meanwhile.
  const localTopics = new Set(
    [...image.topicsByName.keys()].filter(
      (topic) => !mirroredTopics.has(topic) && !(isFailback && selectsTopic(options, topic)),
    ),
  );
  return { options, mirroredTopics, localTopics };
}

function skippedNotes({ unselected, administrative, invalid }: Record<AclVerdict, MirrorAcl[]>): MirrorNote[] {
  const skipped = (acls: MirrorAcl[], reason: string) =>
    infoAbout(acls.map(textOf).sort(), "acl", (list) => {
      return `The mirror skips ${countText(acls.length, "ACL")} ${reason}: ${list}.`;
    }).map((note) => ({ ...note, subject: "" }));
  return [
    ...(invalid.length > 0
      ? [mirrorNote("acls-unsupported", { count: invalid.length, list: listed(invalid.map(textOf).sort()) })]
      : []),
    ...skipped(administrative, "for administering the source"),
    ...skipped(unselected, "of topics and groups that it does not copy"),
  ];
}

export function textOf(acl: MirrorAcl): string {
  const permission = acl.permissionType === AclPermission.DENY ? "deny" : "allow";
  const name = acl.resourceName + (acl.patternType === AclPatternType.PREFIXED ? "*" : "");
  const resource = `${wordOfCode(AclResourceType, acl.resourceType)}:${name}`;
  return `${permission} ${acl.principal} ${wordOfCode(AclOperation, acl.operation)} on ${resource}`;
}

/**
 * Returns the notes about copied ACLs that also cover local topics. An ACL for a prefix or for `*` cannot be limited to the
 * mirror's topics.
 */
function widerNotes(copied: readonly MirrorAcl[], { options, localTopics }: AclScope): MirrorNote[] {
  const ofTopics = copied.filter(({ resourceType }) => resourceType === AclResourceType.TOPIC);
  const prefixes = [...new Set(ofTopics.flatMap((acl) => aclPrefixOf(acl) ?? []))];
  const isOwn = (name: string) => !name.startsWith("__") && name !== options.schemaTopic;
  const covered = [...localTopics].filter((name) => isOwn(name) && prefixes.some((each) => name.startsWith(each)));
  return mirrorNotes("acls-too-wide", { names: covered.sort() });
}
