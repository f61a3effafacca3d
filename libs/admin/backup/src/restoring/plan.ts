// Decides what a restore writes, and finds the reasons against it before anything is written.
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin, ClientOptions } from "@moldau/client";
import { BackupError, some, unless } from "../backup-error";
import { AS_RESTORE } from "../configs";
import { deniesByDefault } from "../default-access";
import { filesOf, groupsOf, type SavedGroup, type SavedTopic, type Snapshot } from "../format/snapshot";
import type { StoredFiles } from "../format/stored-files";
import { type Part, type Selection, selectTopics } from "../selection";
import { forEachAbortable, type Watcher } from "../work";
import { giveUpLostGroupOffsets } from "./lost-group-offsets";
import { isMarker, markerOf } from "./marker";
import { planWorkloads } from "./plan-workloads";

const CLUSTER_DEFAULT = -1;

export interface RestoreOptions extends Selection, Watcher {
  client: ClientOptions;
  /** The newest by default. */
  snapshot?: number;
  /** Put before the names of topics and groups. */
  prefix?: string;
  replicationFactor?: number;
  /** Overrides the saved values for all topics. An empty value removes the key. */
  configs?: Readonly<Record<string, string>>;
  /** Restores records even if the target's registry does not have their schemas under the same ids. */
  ignoreSchemaIds?: boolean;
  /** Only checks whether the restore would be rejected. */
  dryRun?: boolean;
}

/**
 * Returns the plan: the snapshot, reduced to the selection and renamed with the prefix. With `topics` or `prefix`, the settings
 * of the whole cluster are left alone, and only the restored share groups get theirs.
 */
export function planRestore(snapshot: Snapshot, options: RestoreOptions): Snapshot {
  const { prefix = "", without = [] } = options;
  const topics = selectTopics(snapshot.topics, options, `snapshot ${snapshot.number}`);
  const isWhole = options.topics === undefined && prefix === "";
  const setting = <T>(part: Part, list: T[]): T[] => (isWhole && !without.includes(part) ? list : []);
  const renamed = (saved: readonly SavedGroup[]): SavedGroup[] =>
    groupsOf(without.includes("groups") ? [] : saved, topics).map(({ groupId, offsets }) => ({
      groupId: prefix + groupId,
      offsets: offsets.map((each) => ({ ...each, topic: prefix + each.topic })),
    }));
  const shareGroups = renamed(snapshot.shareGroups);
  const shareIds = new Set(shareGroups.map(({ groupId }) => groupId));
  // Without its keys, a share group would deliver aborted records and drop its dead letters.
  const shareConfigs = snapshot.configs
    .filter(({ resource }) => resource.type === "group" && shareIds.has(prefix + resource.name))
    .map(({ resource, values }) => ({ resource: { ...resource, name: prefix + resource.name }, values }));
  const configs = isWhole ? snapshot.configs : shareConfigs;
  const contents = {
    topics: topics.map((topic) => ({
      ...topic,
      name: prefix + topic.name,
      replicationFactor:
        options.replicationFactor ?? (topic.isOnOnlyBroker ? CLUSTER_DEFAULT : topic.replicationFactor),
      configs: Object.fromEntries(
        Object.entries({ ...topic.configs, ...options.configs }).filter(([key]) => options.configs?.[key] !== ""),
      ),
    })),
    groups: renamed(snapshot.groups),
    shareGroups,
  };
  return {
    ...snapshot,
    ...contents,
    configs: without.includes("configs") ? [] : configs,
    workloads: planWorkloads(snapshot, contents, { prefix, isWhole }),
    quotas: setting("quotas", snapshot.quotas),
    acls: setting("acls", snapshot.acls),
    deniesByDefault: without.includes("acls") ? undefined : snapshot.deniesByDefault,
    users: setting("acls", snapshot.users),
    tenants: isWhole ? snapshot.tenants : [],
    offers: isWhole && !without.includes("acls") ? snapshot.offers : undefined,
    policies: setting("configs", snapshot.policies ?? []),
  };
}

/**
 * Checks the plan against the cluster. Returns whether this restore has begun before, the topics still to be created, and the
 * cluster's other topics. An unfinished restore shows by its marker, a topic that it creates first and deletes last.
 * @throws BackupError with the reason against it
 */
export async function checkRestore(
  admin: Admin,
  stored: StoredFiles,
  plan: Snapshot,
  watcher: Watcher & Pick<RestoreOptions, "dryRun" | "prefix">,
): Promise<{ hasBegun: boolean; missing: SavedTopic[]; liveTopics: string[] }> {
  for (const file of filesOf(plan.topics)) {
    const damage = stored.damageOf(file);
    if (damage) throw damage;
  }

  const existing = new Map((await admin.listTopics()).map(({ name, partitions }) => [name, partitions]));
  const hasBegun = existing.has(markerOf(plan));
  const taken = plan.topics
    .filter(({ name, partitions }) => existing.has(name) && !(hasBegun && existing.get(name) === partitions.length))
    .map(({ name }) => name);
  if (taken.length > 0) {
    const other = hasBegun ? undefined : [...existing.keys()].find(isMarker);
    throw new BackupError(
      `the cluster already has ${some(taken)}, and a restore never adds to a topic; delete it, leave it out with --exclude, or restore beside it with --prefix` +
        (other ? `. To go on with ${other}, name its --snapshot and its topics` : ""),
    );
  }

  if (plan.groups.length + plan.shareGroups.length > 0) await giveUpLostGroupOffsets(admin, watcher);
  await checkGroups(admin, plan);

  if (plan.acls.length > 0 && !(await unless(admin.describeAcls(), KafkaError.SECURITY_DISABLED))) {
    throw new BackupError(
      "the backup has ACLs, and the cluster no authorizer; set authorizer.class.name, or pass --without acls",
    );
  }
  if (plan.deniesByDefault && !(await deniesByDefault(admin))) {
    throw new BackupError(
      "the backup's topics were closed unless an ACL allowed access, but every client could read them here; set authorizer.class.name without allow.everyone.if.no.acl.found, or pass --without acls",
    );
  }

  const missing = plan.topics.filter(({ name }) => !existing.has(name));
  await forEachAbortable(missing, watcher, ({ name, partitions, replicationFactor, configs }) =>
    admin
      .createTopic({
        name,
        partitions: partitions.length,
        replicationFactor,
        configs,
        validateOnly: true,
        ...AS_RESTORE,
      })
      .catch(advise(KafkaError.INVALID_REPLICATION_FACTOR, "start more brokers, or pass --replication-factor"))
      .catch(advise(KafkaError.INVALID_CONFIG, "--config KEY=VALUE changes a key, --config KEY= drops it"))
      .catch(
        advise(
          KafkaError.POLICY_VIOLATION,
          "topic policies exempt only the restores of users with Alter on the cluster",
        ),
      ),
  );
  await forEachAbortable(plan.configs, watcher, ({ resource, values }) =>
    admin
      .alterConfigs(resource, values, { validateOnly: true, ...AS_RESTORE })
      .catch(advise(KafkaError.INVALID_CONFIG, "--without configs leaves it out")),
  );
  for (const { name } of plan.topics) existing.delete(name);
  return { hasBegun, missing, liveTopics: [...existing.keys()].filter((name) => !isMarker(name)) };
}

async function checkGroups(admin: Admin, { groups, shareGroups }: Snapshot): Promise<void> {
  const shareIds = new Set(shareGroups.map(({ groupId }) => groupId));
  const ids = new Set([...shareIds, ...groups.map(({ groupId }) => groupId)]);
  const existing = (ids.size === 0 ? [] : await admin.listGroups()).filter(({ groupId }) => ids.has(groupId));
  const idsWhere = (matches: (group: (typeof existing)[number]) => boolean) =>
    existing.filter(matches).map(({ groupId }) => groupId);

  const active = idsWhere(({ state }) => !["", "Empty", "Dead"].includes(state));
  if (active.length > 0) {
    throw new BackupError(
      `groups with members cannot get offsets: ${some(active)}; stop them, or pass --without groups`,
    );
  }
  const ofOtherType = idsWhere(({ groupId, type }) => (type.toLowerCase() === "share") !== shareIds.has(groupId));
  if (ofOtherType.length > 0) {
    throw new BackupError(
      `the cluster has groups of another type than the backup: ${some(ofOtherType)}; delete them, or pass --without groups`,
    );
  }
  if (shareIds.size === 0) return;
  const { finalized } = await admin.describeFeatures();
  if (!finalized.some(({ name, max }) => name === "share.version" && max > 0)) {
    throw new BackupError(
      `the backup has share groups (${some([...shareIds])}), and the cluster has not enabled share.version; run moldau cluster finalize, or pass --without groups`,
    );
  }
}

function advise(code: number, remedy: string): (error: Error) => never {
  return (error) => {
    throw hasCode(error, code) ? new BackupError(`${error.message.replace(/\.$/, "")}; ${remedy}`) : error;
  };
}
