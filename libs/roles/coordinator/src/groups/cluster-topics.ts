import { BoundedMap, type Uuid } from "@moldau/base";
import {
  type ClusterView,
  type GroupOverrides,
  type MatchedTopics,
  type PartitionRewind,
  type TopicFacts,
  type TopicRacks,
  topicRacksOf,
} from "@moldau/groups";
import {
  clusterAclPolicy,
  isSameAclPolicy,
  type MetadataDelta,
  type MetadataImage,
  offsetsMirroredUntilMs,
  type PartitionImage,
  rewindsOf,
  storedDocuments,
  type TopicImage,
} from "@moldau/metadata";
import { type Access, AclOperation, AclResourceType, type Requester } from "@moldau/security";
import { aliasReserving, fullNameOf, isOutdatedName, tenantNamed, tenantsOf } from "@moldau/tenants";
import type { Matcher } from "../expressions/matcher";
import { TopicExpressions } from "../expressions/topic-expressions";
import { isRedriveGroup } from "./redrive-groups";
import { streamsOverridesOf } from "./streams-settings-of";

/** Kafka's ConfigResource.Type of groups. */
const GROUP_RESOURCE = 32;
/**
 * The most groups whose last requester is remembered. The expressions of a forgotten group keep their topics until its next
 * heartbeat.
 */
const REQUESTERS_KEPT = 100_000;

/**
 * The topics that consumer groups see, from the newest metadata image. `TopicExpressions` knows what regular expressions match. The
 * racks of a topic are computed when a group needs them, and again after brokers or replicas move.
 *
 * A tenant can *offer* a topic to another tenant, the *reader*, which then knows it by an *alias*. Expressions match aliases too.
 */
export class ClusterTopics implements ClusterView {
  private version: number;
  private readonly expressions: TopicExpressions;
  /** The racks of each topic, by topic id. They are computed on demand. */
  private readonly racks = new Map<Uuid, TopicRacks>();
  /** The last requester of each group. */
  private readonly requesters = new BoundedMap<string, Requester>(REQUESTERS_KEPT);
  /** The topics that the last user of an expression may describe, by the topics that it matches. */
  private described = new WeakMap<readonly string[], Requester & { readonly topics: readonly string[] }>();

  constructor(
    private readonly image: () => MetadataImage,
    matcher: Matcher,
    private readonly access: Access,
    readonly isCrowded: (groupId: string) => boolean,
  ) {
    this.version = Math.max(image().offset, 0);
    this.expressions = new TopicExpressions(matcher, {
      topics: () => [...image().topicsByName.keys(), ...prefixedAliases(image(), tenantsOf(image()).keys())],
      onChange: () => this.version++,
    });
  }

  /** A number that rises whenever a change may affect subscriptions or assignments. */
  get topicsVersion(): number {
    return this.version;
  }

  topic(name: string): TopicFacts | undefined {
    const topic = this.image().topicsByName.get(name);
    return topic === undefined ? undefined : { id: topic.id, partitionCount: topic.partitions.length };
  }

  topicRacks(name: string): TopicRacks | undefined {
    const topic = this.image().topicsByName.get(name);
    if (topic === undefined) return undefined;
    let racks = this.racks.get(topic.id);
    if (racks === undefined) {
      racks = racksIn(this.image(), topic);
      this.racks.set(topic.id, racks);
    }
    return racks;
  }

  topicName(id: Uuid): string | undefined {
    return this.image().topicsById.get(id)?.name;
  }

  /**
   * Returns the matching topics. For a group, it omits those that the sender of its last heartbeat may not describe.
   * Source: TopicRegexResolver.
   */
  topicsMatching(expression: string, groupId?: string): MatchedTopics | undefined {
    const matched = this.expressions.matching(expression);
    if (groupId === undefined || !this.access.isOn || matched === undefined || "refused" in matched) return matched;
    const requester = this.requesters.get(groupId);
    return requester === undefined ? undefined : { topics: this.describable(matched.topics, requester) };
  }

  /** Call before the heartbeat of a member of a consumer group: its permissions decide which topics the group's expressions match. */
  heardFrom(groupId: string, requester: Requester): void {
    if (!this.access.isOn) return;
    this.requesters.set(groupId, requester);
  }

  private describable(topics: readonly string[], requester: Requester): readonly string[] {
    const known = this.described.get(topics);
    const { principal, host } = requester;
    if (known?.principal === principal && known.host === host) return known.topics;
    const { DESCRIBE } = AclOperation;
    const allowed = this.withAliasesResolved(topics, requester).filter((topic) =>
      this.access.allows(requester, DESCRIBE, AclResourceType.TOPIC, topic, { quiet: true }),
    );
    this.described.set(topics, { principal, host, topics: allowed });
    return allowed;
  }

  /** An alias matches only for the users of its tenant. */
  private withAliasesResolved(names: readonly string[], { tenant }: Requester): readonly string[] {
    const image = this.image();
    if (names.every((name) => aliasReserving(image, name) === undefined)) return names;
    const resolved = names.flatMap((name) => {
      const alias = aliasReserving(image, name);
      if (alias === undefined) return name;
      return (alias.reader === tenant ? fullNameOf(image, alias) : undefined) ?? [];
    });
    return resolved.sort();
  }

  isOutdated(subscription: readonly string[], tenant: string): boolean {
    const image = this.image();
    const reader = tenantNamed(image, tenant);
    return reader !== undefined && subscription.some((name) => isOutdatedName(image, reader, name));
  }

  /** Resolves once `topicsMatching` knows the expression, or after a timeout. */
  expressionKnown(expression: string): Promise<void> {
    return this.expressions.known(expression);
  }

  overrides(groupId: string): GroupOverrides {
    const configs = this.image().configs(GROUP_RESOURCE, groupId);
    return {
      consumerSessionTimeoutMs: numberOf(configs.get("consumer.session.timeout.ms")),
      consumerHeartbeatIntervalMs: numberOf(configs.get("consumer.heartbeat.interval.ms")),
      shareSessionTimeoutMs: numberOf(configs.get("share.session.timeout.ms")),
      shareHeartbeatIntervalMs: numberOf(configs.get("share.heartbeat.interval.ms")),
      streams: streamsOverridesOf(configs),
      // A redrive's position lasts as long as its topic. Without it, all dead letters would be sent back again.
      offsetsKeptSinceMs: isRedriveGroup(this.image(), groupId)
        ? Infinity
        : offsetsMirroredUntilMs(this.image(), groupId),
    };
  }

  /**
   * Returns the points at which the partition has lost records (its rewinds), except those whose offset no leader has
   * reported yet.
   */
  rewinds(name: string, partition: number): readonly PartitionRewind[] {
    const topicId = this.image().topicsByName.get(name)?.id;
    const all = topicId === undefined ? [] : rewindsOf(this.image(), { topicId, partition });
    return all.filter((each): each is PartitionRewind => each.offset !== undefined);
  }

  /** Must be called for each new image before the image is used. */
  onImage({ topics, nodes, configs, before, after, aclsChanged }: MetadataDelta): void {
    const { topicAliases, topicOffers } = storedDocuments;
    const readers = configs.flatMap((resource) => topicAliases.idOf(resource) ?? []);
    const hasSharingChanged =
      readers.length > 0 || configs.some((resource) => topicOffers.idOf(resource) !== undefined);
    const haveEnforcedAclsChanged = aclsChanged && this.access.isOn;
    let changed =
      hasSharingChanged ||
      haveEnforcedAclsChanged ||
      !isSameAclPolicy(clusterAclPolicy(before), clusterAclPolicy(after));
    if (changed) this.described = new WeakMap();
    // The matcher removes names before it adds them.
    const added = prefixedAliases(after, readers);
    const removed = prefixedAliases(before, readers);
    for (const nodeId of nodes) {
      // A broker that stops or restarts keeps its rack.
      if (before.brokers.get(nodeId)?.rack === after.brokers.get(nodeId)?.rack) continue;
      changed = true;
      this.racks.clear();
    }
    for (const { id, kind, name, partitions } of topics.values()) {
      if (kind === "changed") {
        const [was, is] = [before, after].map((image) => image.topicsById.get(id)?.partitions ?? []);
        if (![...partitions].some((partition) => replicasChanged(was?.[partition], is?.[partition]))) continue;
        changed = true;
        this.racks.delete(id);
        continue;
      }
      changed = true;
      this.racks.delete(id);
      (after.topicsByName.has(name) ? added : removed).push(name);
    }
    if (added.length + removed.length > 0) this.expressions.topicsChanged({ added, removed });
    if (changed) this.version = Math.max(after.offset, this.version + 1);
  }
}

/** Expressions match aliases as if they were topics of their tenants. */
function prefixedAliases(image: MetadataImage, readers: Iterable<string>): string[] {
  return [...readers].flatMap((reader) =>
    Array.from(
      storedDocuments.topicAliases.values(image, reader).keys(),
      (name) => tenantsOf(image).get(reader)!.prefix + name,
    ),
  );
}

/** Whether a partition is new or has other replicas. Changes of the ISR do not count. */
function replicasChanged(was: PartitionImage | undefined, is: PartitionImage | undefined): boolean {
  if (was === undefined || is === undefined) return true;
  return was.replicas.length !== is.replicas.length || was.replicas.some((id, i) => id !== is.replicas[i]);
}

function racksIn({ brokers }: MetadataImage, { partitions }: TopicImage): TopicRacks {
  return topicRacksOf(partitions.map(({ replicas }) => replicas.flatMap((id) => brokers.get(id)?.rack ?? [])));
}

function numberOf(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Number(text);
}
