// The effective settings of this cluster's brokers, which a standalone gateway's own configuration does not show.
import { KafkaError } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import { describeTopic } from "@moldau/config";
import { ConfigResourceType, hasRole, isActive, automaticFactorOf } from "@moldau/metadata";
import type { ConfigTarget, SourceConfig } from "@moldau/mirror";
import { within } from "@moldau/timers";
import { mirrorNote } from "@moldau/problems";
import { calls } from "../calls";
import type { LocalCluster } from "../local-cluster";
import { MirrorError } from "../mirror-error";
import type { Source } from "../source/source";

/** The `ConfigSource` of a default value. */
const KAFKA_DEFAULT = 5;
const NODE_WAIT_MS = 3_000;
const NOTHING: ReadonlyMap<string, string> = new Map();

type Role = "broker" | "coordinator" | "gateway";
type IsWorse = (values: { here: string; there: string }) => boolean;

const isLower: IsWorse = ({ here, there }) => Number(here) < Number(there);
const DURABILITY = ["buffer", "auto", "fsync"];
const syncsLess: IsWorse = ({ here, there }) => DURABILITY.indexOf(here) < DURABILITY.indexOf(there);
const lacks =
  (value: string): IsWorse =>
  ({ here, there }) =>
    there === value && here !== value;

/** The settings that no topic can override, with the role that reads them, and what a difference means after a takeover. */
const COMPARED: readonly (readonly [key: string, Role, IsWorse, effect: string])[] = [
  ["moldau.durability", "broker", syncsLess, "a power failure can lose acknowledged writes"],
  ["auto.create.topics.enable", "gateway", lacks("true"), "writes to new topics fail"],
  ["socket.request.max.bytes", "gateway", isLower, "larger requests are rejected"],
  ["transaction.max.timeout.ms", "coordinator", isLower, "producers with a longer transaction timeout cannot start"],
  ["group.max.session.timeout.ms", "coordinator", isLower, "consumers with a longer session timeout cannot join"],
  ["offsets.retention.minutes", "coordinator", isLower, "the offsets of idle groups expire sooner"],
];

/** @throws MirrorError with a retriable code */
async function settingsOf(
  local: LocalCluster,
  role: Role,
  configurationKeys: string[] | null,
): Promise<SourceConfig[]> {
  const nodes = [...local.image.brokers.values()].filter((node) => hasRole(node, role) && isActive(node));
  for (const { nodeId } of nodes.sort((a, b) => a.nodeId - b.nodeId)) {
    const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: `${nodeId}`, configurationKeys }];
    const response = await within(NODE_WAIT_MS, local.request(calls.describeConfigs, { resources }), undefined);
    if (response?.results[0]?.errorCode === KafkaError.NONE) return response.results[0].configs;
  }
  throw new MirrorError(`no ${role} of this cluster reports its settings`, KafkaError.REQUEST_TIMED_OUT);
}

/** The topic configuration that this cluster's brokers apply by default, and whether they have tiered storage. */
export async function readTopicDefaults(local: LocalCluster): Promise<Omit<ConfigTarget, "accepts">> {
  const given = new Map<string, string>();
  for (const { name, value, configSource } of await settingsOf(local, "broker", null))
    if (value !== null && configSource !== KAFKA_DEFAULT) given.set(name, value);
  const entries = describeTopic(
    NOTHING,
    { dynamic: NOTHING, dynamicDefault: NOTHING, static: given },
    automaticFactorOf(local.image),
  );
  return {
    defaults: new Map(entries.map(({ name, value }) => [name, value])),
    hasTiering: /^true$/i.test(given.get("remote.log.storage.system.enable") ?? ""),
  };
}

/**
 * Warns of settings that are weaker here than at the source. Without DescribeConfigs on the source's cluster, there is nothing
 * to compare.
 */
export async function brokerSettingNotes(local: LocalCluster, source: Source): Promise<MirrorNote[]> {
  const nodeId = Math.min(...(await source.admin.describeCluster()).nodes.map((node) => node.nodeId));
  const atSource = await source.admin.describeConfigs({ type: "broker", name: `${nodeId}` }).catch(() => []);
  const notes: MirrorNote[] = [];
  for (const [key, role, isWorse, effect] of COMPARED) {
    const there = atSource.find(({ name }) => name === key)?.value;
    const here = there && (await settingsOf(local, role, [key]))[0]?.value;
    if (!there || !here || !isWorse({ here, there })) continue;
    notes.push(mirrorNote("broker-setting-weaker", { subject: key, there, here, effect, role }));
  }
  return notes;
}
