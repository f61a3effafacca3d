// The `moldau mirror` commands. Each is checked against both clusters as far as necessary, and then stored as a change of the
// metadata. A "cut-over" makes this cluster forward writes to the source. A "promotion" makes it the owner of the topics
// without loss, and a "failover" does so when the source is lost.
import { assert, KafkaError } from "@moldau/base";
import {
  isServiceTopic,
  type MirrorPreview,
  type MirrorRequest,
  type MirrorResponse,
  type MirrorSource,
} from "@moldau/extensions";
import type { MirrorOutcome } from "@moldau/host";
import { isFollowing, matchesPattern, type Mirror, mirroredTopicOf, mirrorsOf, topicsOfMirror } from "@moldau/metadata";
import { copiesServices } from "@moldau/mirror";
import { within } from "@moldau/timers";
import { listed } from "@moldau/problems";
import { followAccess } from "../access/follow-acls";
import { grantRemedy } from "../access/notes";
import type { LocalCluster } from "../local-cluster";
import { messageOf, MirrorError } from "../mirror-error";
import { followingTopics, nameOf, partitionsOf } from "../mirrored-partitions";
import { keepSchemaTopic } from "../schemas/keep-schema-topic";
import { standbyReports } from "../services/report-to-source";
import { Source } from "../source/source";
import { credentialNotes, readStoredSource, toStoredSource } from "../source/stored-source";
import { stopReasons } from "../supervise/decline-reasons";
import { readSourceTopics } from "../supervise/source-topics";
import { previewMirror } from "./preview";
import { returnToStandby } from "./return-to-standby";
import { describeMirror } from "./status";

const QUIET_MS = 10_000;
const LAST_ACLS_MS = 1_000;
const LAST_REPORT_MS = 5_000;
/** A forwarded write waits for the mirror, so a larger lag would make it time out. */
const CUTOVER_LAG_MS_MAX = 5_000;

type Request<A> = MirrorRequest & { action: A };

/** Handles a request that the gateway has validated and authorized. */
export async function handleRequest(local: LocalCluster, request: MirrorRequest): Promise<MirrorOutcome> {
  try {
    return { response: await respond(local, request) };
  } catch (error) {
    if (!(error instanceof MirrorError))
      return { errorCode: KafkaError.POLICY_VIOLATION, errorMessage: messageOf(error) };
    // The client repeats the request, which is then decided by the new metadata.
    const isOutdated = error.code === KafkaError.INVALID_UPDATE_VERSION;
    return { errorCode: isOutdated ? KafkaError.REQUEST_TIMED_OUT : error.code, errorMessage: error.message };
  }
}

async function respond(local: LocalCluster, request: MirrorRequest): Promise<MirrorResponse> {
  assert(
    request.action !== "check" && request.action !== "report" && request.action !== "forget-standby",
    "the gateway responds to the requests about its own standbys",
  );
  if (request.action === "describe") {
    const all = [...mirrorsOf(local.image).values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    const mirrors = request.name === undefined ? all : [await mirrorNamed(local, request.name)];
    return {
      mirrors: await Promise.all(mirrors.map((each) => describeMirror(local, each, request.includesPartitions))),
    };
  }
  const preview = await change(local, request);
  const mirror = request.action === "preview" ? undefined : mirrorsOf(local.image).get(request.name);
  return { mirrors: mirror ? [await describeMirror(local, mirror)] : [], ...(preview && { preview }) };
}

/** Finds a mirror, and synchronizes the metadata before it fails, because another gateway may have just created the mirror. */
async function mirrorNamed(local: LocalCluster, name: string): Promise<Mirror> {
  if (!mirrorsOf(local.image).has(name)) await local.synchronize(name);
  const mirror = mirrorsOf(local.image).get(name);
  if (mirror === undefined) throw new MirrorError(`There is no mirror ${name}.`, KafkaError.RESOURCE_NOT_FOUND);
  return mirror;
}

async function change(
  local: LocalCluster,
  request: Exclude<MirrorRequest, { action: "describe" | "check" | "report" | "forget-standby" }>,
): Promise<MirrorPreview | void> {
  const { name } = request;
  switch (request.action) {
    case "preview":
    case "create":
      return withSource(request.source, "", (source) => create(local, source, request));
    case "update":
      return update(local, request);
    case "cutover":
      await checkCutover(local, await mirrorNamed(local, name));
      return local.change(name, { kind: "cutover" });
    case "promote":
      if (request.topics) await checkPatterns(local, name, request.topics);
      return local.change(name, {
        kind: "promote",
        quietMs: request.quietMs ?? QUIET_MS,
        isForced: !!request.isForced,
        topics: request.topics,
      });
    case "failover":
      return failOver(local, await mirrorNamed(local, name), request.topics);
    case "standby":
      await local.synchronize(name);
      return withSourceOf(local, await mirrorNamed(local, name), (source) => returnToStandby(local, source, name));
    case "resync":
      return resync(local, await mirrorNamed(local, name), request.topic);
    case "delete":
      return remove(local, name, !!request.deletesTopics);
    default:
      return local.change(name, { kind: request.action });
  }
}

async function withSource<T>(
  settings: MirrorSource,
  clusterId: string,
  use: (source: Source) => Promise<T>,
): Promise<T> {
  const source = await Source.open(settings, clusterId);
  try {
    return await use(source);
  } finally {
    await source.close();
  }
}

async function withSourceOf<T>(local: LocalCluster, mirror: Mirror, use: (source: Source) => Promise<T>): Promise<T> {
  return withSource(await readStoredSource(local, mirror.name), mirror.sourceClusterId, use);
}

async function create(
  local: LocalCluster,
  source: Source,
  request: Request<"preview" | "create">,
): Promise<MirrorPreview> {
  const { name, isFailback = false } = request;
  const { preview, options } = await previewMirror(local, source, request);
  const stored = await toStoredSource(local, request.source);
  if (options) preview.notes.push(...credentialNotes(name, stored));
  if (request.action === "preview") return preview;
  const problems = preview.notes.filter(({ level }) => level === "problem").map(({ message }) => message);
  if (options === undefined || problems.length > 0) throw new MirrorError(problems.join(" "));
  const { sourceClusterId } = preview;
  await local.change(name, { kind: "create", source: stored, sourceClusterId, options, isFailback });
  return preview;
}

async function update(local: LocalCluster, { name, source, options }: Request<"update">): Promise<void> {
  const { sourceClusterId } = await mirrorNamed(local, name);
  if (source !== undefined) {
    await withSource(source, sourceClusterId, (opened) => opened.refresh([])).catch((error: unknown) => {
      throw new MirrorError(`The mirror keeps its settings, because the new ones do not work: ${messageOf(error)}`);
    });
  }
  await local.change(name, { kind: "update", source: source && (await toStoredSource(local, source)), options });
}

/** Deletes a mirror and tells its source, whose connectors would otherwise wait for this standby at their next start. */
async function remove(local: LocalCluster, name: string, deletesTopics: boolean): Promise<void> {
  const mirror = mirrorsOf(local.image).get(name);
  const reports = mirror ? standbyReports(local.image, mirror).filter(({ state }) => state === "following") : [];
  const settings = reports.length > 0 ? await readStoredSource(local, name).catch(() => undefined) : undefined;
  await keepSchemaTopic(local, name, () => local.change(name, { kind: "delete", deletesTopics }));
  if (settings === undefined) return;
  const reporting = withSource(settings, mirror!.sourceClusterId, async ({ admin }) => {
    for (const each of reports)
      await admin.mirror({ action: "report", report: { ...each, state: "deleted", confirms: 0 } });
  });
  await within(
    LAST_REPORT_MS,
    reporting.catch(() => undefined),
    undefined,
  );
}

async function checkPatterns(local: LocalCluster, name: string, patterns: readonly string[]): Promise<void> {
  await local.synchronize(name);
  const names = topicsOfMirror(local.image, name).map(({ topic }) => topic.name);
  const unmatched = patterns.filter((pattern) => !names.some((topic) => matchesPattern(pattern, topic)));
  if (unmatched.length > 0)
    throw new MirrorError(`Mirror ${name} has no topic ${listed(unmatched)}.`, KafkaError.RESOURCE_NOT_FOUND);
}

/** Copies the ACLs once more before the failover, because a source that still responds may have revoked permissions meanwhile. */
async function failOver(local: LocalCluster, mirror: Mirror, topics: string[] | undefined): Promise<void> {
  const { name, options } = mirror;
  if (isFollowing(mirror) && !mirror.isPaused && options.copiesAcls && local.context.access.isOn) {
    const copying = withSourceOf(local, mirror, (source) => followAccess({ local, name, mirror, source })());
    await within(
      LAST_ACLS_MS,
      copying.catch(() => undefined),
      undefined,
    );
  }
  await local.change(name, { kind: "failover", topics, awaitsReview: copiesServices(options) || undefined });
}

/** Rejects a cut-over unless all partitions have caught up, and the mirror's user may write to the source's topics. */
async function checkCutover(local: LocalCluster, mirror: Mirror): Promise<void> {
  const { name, options } = mirror;
  // The controller decides these cases.
  if (mirror.phase !== "mirroring" || mirror.isPaused) return;
  const stops = stopReasons(local.image, name);
  if (stops.length > 0) throw new MirrorError(stops.join(" "));
  const topics = followingTopics(local.image, name).map(({ topic }) => topic);
  const partitions = topics.flatMap(partitionsOf);
  const states = await local.describe(partitions);
  const behind = partitions.filter((_, i) => {
    const { errorCode, completeAgeMs } = states[i]!;
    return errorCode !== KafkaError.NONE || completeAgeMs < 0 || completeAgeMs > CUTOVER_LAG_MS_MAX;
  });
  if (behind.length > 0) {
    throw new MirrorError(
      `These partitions have not caught up with the source: ${listed(behind.map(nameOf))}. Wait with moldau mirror status ${name} --wait.`,
    );
  }
  const names = topics.flatMap((topic) =>
    topic.name === options.schemaTopic || isServiceTopic(topic.name) ? [] : topic.name,
  );
  await withSourceOf(local, mirror, async (source) => {
    await source.refresh([]);
    const allowed = await source.admin.authorizedOperations(names).catch(() => undefined);
    const denied = names.filter(
      (topic) => allowed?.topics.get(topic)?.length && !allowed.topics.get(topic)!.includes("write"),
    );
    if (denied.length === 0) return;
    const remedy = grantRemedy(source, ["Write"], { type: "topic", names: denied });
    throw new MirrorError(`The mirror's user may not forward writes to ${listed(denied)}. ${remedy}`);
  });
}

/** Replaces a mirrored topic with an empty one, which is then copied again from the beginning. */
async function resync(local: LocalCluster, mirror: Mirror, topicName: string): Promise<void> {
  const { name } = mirror;
  const replaces = local.image.topicsByName.get(topicName)?.id;
  const mirrored = replaces === undefined ? undefined : mirroredTopicOf(local.image, replaces);
  if (!isFollowing(mirror) || mirrored?.mirror !== name || mirrored.state !== "copying" || mirrored.savedFrom)
    throw new MirrorError(`Mirror ${name} does not copy a topic ${topicName}.`, KafkaError.RESOURCE_NOT_FOUND);
  if (mirror.phase !== "mirroring")
    throw new MirrorError(
      `Applications may be writing to the topic. Run moldau mirror cutover ${name} --cancel first.`,
    );
  const { topics } = await withSourceOf(local, mirror, async (source) => {
    await source.refresh([topicName]);
    return readSourceTopics(source, local, [topicName]);
  });
  if (topics[0] === undefined) {
    const keep = `To keep the records, run moldau mirror failover ${name} --topic ${topicName}.`;
    throw new MirrorError(`The source has no readable topic ${topicName}, so nothing was deleted. ${keep}`);
  }
  await local.change(name, { kind: "add-topic", topic: topics[0], replaces });
}
