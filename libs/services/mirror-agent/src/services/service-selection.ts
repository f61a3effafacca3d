// Chooses which internal topics of SQL, Connect and `moldau apply` a mirror copies, and reports the work that it leaves behind.
// A "standby" is a mirror that copies these topics too, so that queries and connectors continue here after a takeover.
import { shellWord } from "@moldau/base";
import {
  isRunBy,
  type MirrorNote,
  type MirrorOptions,
  type NewMirror,
  WORKLOAD_TITLES,
  type WorkloadRecord,
} from "@moldau/extensions";
import { matchesPattern, type MetadataImage, type Mirror, mirrorsOf, workloadsOf } from "@moldau/metadata";
import { copiesServices, DEFAULT_OPTIONS, selectsTopic, SERVICE_TOPICS } from "@moldau/mirror";
import { listed, mirrorNotes } from "@moldau/problems";
import { infoAbout } from "../access/notes";
import type { LocalCluster } from "../local-cluster";
import type { Source } from "../source/source";
import { mirrorsAt, readHandovers } from "../supervise/failback-plan";

/**
 * If the topic has a default name of Connect or SQL, returns the pattern for all topics of that service; otherwise the name
 * itself.
 */
function familyOf(topic: string): string {
  return topic.replace(/^(_moldau-connect-).*|^(_moldau-sql-.*-)commands$/, "$1$2*");
}

function isService({ kind, target }: WorkloadRecord): boolean {
  return (kind === "sql" || kind === "connect") && target !== "retired";
}

/** The topics of this cluster's services that have no connectors or queries. A standby saves and replaces them. */
export function idleServiceTopics(image: MetadataImage): Set<string> {
  const own = workloadsOf(image).filter(({ isCopy, target }) => !isCopy && target !== "retired");
  const idle = own.filter((service) => isService(service) && !own.some((each) => isRunBy(each, { service })));
  const processingLogOf = (topic: string) => topic.replace(/^_moldau-sql-(.*)-commands$/, "$1ksql_processing_log");
  return new Set(idle.flatMap(({ stateTopics }) => [...stateTopics, ...stateTopics.map(processingLogOf)]));
}

/**
 * Completes the options of a new mirror. The standby of a Moldau cluster also selects the topics of its services, except those
 * of services that this cluster uses itself.
 */
export async function optionsOfNewMirror(
  local: LocalCluster,
  source: Source,
  { name, options: given = {}, isFailback, isStandby }: NewMirror,
): Promise<MirrorOptions> {
  const plain = { ...DEFAULT_OPTIONS, ...given };
  if (!(isStandby ?? (isFailback && (await wasStandby(local, source))))) return plain;
  const options = { ...plain, deletedTopics: given.deletedTopics ?? "keep" };
  if (given.topics !== undefined || !(await source.isMoldau())) return options;
  const existing = mirrorsOf(local.image).get(name)?.options;
  if (existing && copiesServices(existing) && isExtensionOf(existing, options)) return existing;

  const returning = isFailback ? await readHandovers(local, source).catch(() => undefined) : undefined;
  const idle = idleServiceTopics(local.image);
  const own = [...local.image.topicsByName.values()].flatMap(({ id, name }) =>
    returning?.has(id) || idle.has(name) ? [] : name,
  );
  // The services that have their own topics here are excluded as a whole.
  const families = [
    ...new Set(own.filter((topic) => familyOf(topic) !== topic || topic === "_moldau-apply").map(familyOf)),
  ];
  // Services of the source may have topics with other names than the default ones.
  const declared = ((await source.admin.describeWorkloads())?.workloads ?? [])
    .flatMap((record) =>
      isService(record) && !record.stateTopics.some((topic) => own.includes(topic)) ? record.stateTopics : [],
    )
    .filter((topic) => topic.startsWith("_") && !matchesPattern(SERVICE_TOPICS, topic));
  return {
    ...options,
    topics: ["*", SERVICE_TOPICS, ...declared],
    excludedTopics: [...options.excludedTopics, ...families],
  };
}

/** The failback from a standby brings the services back. Its plan reports a source whose mirrors cannot be read. */
async function wasStandby({ image }: LocalCluster, source: Source): Promise<boolean> {
  return (await mirrorsAt(source).catch(() => [])).some(
    ({ sourceClusterId, options }) =>
      sourceClusterId === image.clusterId && copiesServices(options) && options.deletedTopics !== undefined,
  );
}

/** Whether an earlier run of the same command can have chosen `existing`. */
function isExtensionOf(existing: MirrorOptions, options: MirrorOptions): boolean {
  const withoutAdded = (key: "topics" | "excludedTopics") =>
    existing[key].filter((pattern) => options[key].includes(pattern) || !pattern.startsWith("_"));
  const asked = {
    ...existing,
    topics: withoutAdded("topics"),
    excludedTopics: withoutAdded("excludedTopics"),
  };
  return JSON.stringify(asked) === JSON.stringify(options);
}

/** The work that would not continue after a takeover. A mirror of some topics is not expected to have it. */
export async function leftBehindNotes(
  source: Source,
  { name, options }: Pick<Mirror, "name" | "options">,
  records: readonly WorkloadRecord[] = [],
): Promise<MirrorNote[]> {
  if (!options.topics.includes("*")) return [];
  const omitted = (await source.refresh(null))
    .map((topic) => topic.name)
    .filter((topic) => !topic.startsWith("__") && !selectsTopic(options, topic))
    .sort();
  const remedyFor = (topics: readonly string[]) => {
    if (topics.some((topic) => options.excludedTopics.some((pattern) => matchesPattern(pattern, topic))))
      return `To copy them, delete this cluster's own topics of these names while their service is stopped, and change --exclude-topic with moldau mirror update ${name}.`;
    const patterns = new Set([
      ...options.topics,
      ...topics.map((topic) => (matchesPattern(SERVICE_TOPICS, topic) ? SERVICE_TOPICS : topic)),
    ]);
    const update = `run moldau mirror update ${name} ${[...patterns].map((each) => `--topic ${shellWord(each)}`).join(" ")}`;
    return copiesServices(options)
      ? `To copy them, ${update}.`
      : `To copy them, create the mirror with --standby, or ${update} --deleted-topics ${options.deletedTopics ?? "keep"}.`;
  };
  const services = records.filter(isService);
  const ofServices = services.flatMap((service) => {
    const work = records
      .filter((each) => each.target !== "retired" && isRunBy(each, { service }))
      .map((each) => each.name);
    const topics = service.stateTopics.filter((topic) => omitted.includes(topic));
    const workloads = `The ${service.kind === "sql" ? "queries" : "connectors"} ${listed(work)} of the ${WORKLOAD_TITLES[service.kind]} ${service.name}`;
    return mirrorNotes("services-left-behind", {
      names: work.length > 0 ? topics : [],
      workloads,
      advice: remedyFor(topics),
    });
  });
  // A source that is Apache Kafka has no workload records.
  const undeclared = omitted.filter(
    (topic) => familyOf(topic) !== topic && !services.some(({ stateTopics }) => stateTopics.includes(topic)),
  );
  return [
    ...ofServices,
    ...mirrorNotes("services-left-behind", {
      names: undeclared,
      workloads: "Connectors or queries",
      advice: remedyFor(undeclared),
    }),
    ...infoAbout(omitted, "topic", (list) => `These topics of the source are not selected: ${list}.`),
  ];
}
