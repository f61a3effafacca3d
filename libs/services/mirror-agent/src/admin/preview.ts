import { countText, KafkaError } from "@moldau/base";
import type { MirrorNote, MirrorOptions, MirrorPreview, NewMirror } from "@moldau/extensions";
import { mirrorCreationError } from "@moldau/metadata";
import { copiesServices, selectsTopic } from "@moldau/mirror";
import { mirrorNote, mirrorNotes } from "@moldau/problems";
import { missingAccounts } from "../access/missing-accounts";
import { asInfo } from "../access/notes";
import { deniesByDefault, readSourceAcls } from "../access/source-acls";
import { listSourceGroups } from "../groups";
import type { LocalCluster } from "../local-cluster";
import { messageOf } from "../mirror-error";
import { schemaNotes } from "../schemas/follow-schemas";
import { idleServiceTopics, leftBehindNotes, optionsOfNewMirror } from "../services/service-selection";
import type { Source, TopicAtSource } from "../source/source";
import { brokerSettingNotes } from "../supervise/broker-settings";
import { planFailback } from "../supervise/failback-plan";
import { readSourceTopics } from "../supervise/source-topics";
import { permissionNotes } from "./preview-permissions";
import { conflictNotes, formatNotes, measureTopics, replicationNotes, unmatchedNotes } from "./preview-topics";

const LEVELS: readonly MirrorNote["level"][] = ["problem", "warning", "info"];

interface Wanted {
  name: string;
  options: MirrorOptions;
  isFailback: boolean;
}

/** Reports what a new mirror would copy, and what prevents its creation. It changes nothing in either cluster. */
export async function previewMirror(
  local: LocalCluster,
  source: Source,
  request: NewMirror,
): Promise<{ preview: MirrorPreview; options?: MirrorOptions }> {
  const rejected = (note: MirrorNote) => {
    const notes = [note];
    return { preview: { sourceClusterId: source.clusterId, topics: [], groups: [], acls: 0, notes } };
  };
  let all: TopicAtSource[];
  try {
    all = await source.refresh(null);
  } catch (error) {
    return rejected(mirrorNote("source-unreachable", { error: causeOf(error) }));
  }
  if (source.clusterId === local.image.clusterId) {
    return rejected(mirrorNote("source-is-this-cluster", { clusterId: source.clusterId }));
  }
  const options = await optionsOfNewMirror(local, source, request);
  const topics = all
    .filter(({ name, errorCode }) => errorCode !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION && selectsTopic(options, name))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const { name, isFailback = false } = request;
  return { preview: await examine(local, source, { name, options, isFailback }, topics), options };
}

/** Runs all checks side by side. Each returns notes, and some also fill in the topics, groups or ACL count of the preview. */
async function examine(
  local: LocalCluster,
  source: Source,
  wanted: Wanted,
  topics: readonly TopicAtSource[],
): Promise<MirrorPreview> {
  const { options, isFailback } = wanted;
  const names = topics.map(({ name }) => name);
  const preview: MirrorPreview = { sourceClusterId: source.clusterId, topics: [], groups: [], acls: 0, notes: [] };
  const mayOpenTopics = options.copiesAcls && !deniesByDefault(local);
  /** A check that fails becomes a note of this level, so that the others are still reported. */
  const check = (what: string, level: MirrorNote["level"], run: () => Promise<MirrorNote[]>) =>
    run().catch((error: unknown): MirrorNote[] => {
      const note = mirrorNote(level === "problem" ? "preview-failed" : "preview-incomplete", {
        what,
        error: causeOf(error),
      });
      return [level === "info" ? asInfo(note) : note];
    });
  const notes = await Promise.all([
    Promise.resolve(definitionNotes(local, source, wanted)),
    check("topic names", "problem", () => unmatchedNotes(source, options, names)),
    check(isFailback ? "failback" : "local topics", "problem", async () => {
      if (!isFailback) return conflictNotes(local, wanted, names);
      const plan = await planFailback(
        local,
        source,
        options,
        copiesServices(options) ? idleServiceTopics(local.image) : new Set(),
      );
      // The plan explains the other topics. A schema topic that the source has not taken over must be replaceable.
      const rest = names.filter(
        (name) => name === options.schemaTopic && !plan.topics.some((each) => each.name === name),
      );
      return [...plan.notes, ...(await conflictNotes(local, wanted, rest))];
    }),
    check("permissions", "warning", () => permissionNotes(source, options, names)),
    check("sizes", "warning", async () => {
      const measured = await measureTopics(source, topics);
      preview.topics = measured.topics;
      return [...measured.notes, ...replicationNotes(local, topics)];
    }),
    check("topics' settings", "warning", async () => (await readSourceTopics(source, local, names)).notes),
    check("groups", "warning", async () => {
      const listed = await listSourceGroups(source, options, names);
      preview.groups = listed.groups;
      return listed.notes;
    }),
    // Unknown ACLs may protect topics that every client could read here.
    check(mayOpenTopics ? "ACLs, which --no-acls omits," : "ACLs", mayOpenTopics ? "problem" : "warning", async () => {
      const acls = options.copiesAcls ? await readSourceAcls(local, source, { topics: names, ...wanted }) : undefined;
      preview.acls = acls?.wanted?.length ?? 0;
      // Applications need their accounts even if no ACL is copied.
      return [...(acls?.notes ?? []), ...(acls?.wanted ? [] : await missingAccounts(local, source, []))];
    }),
    check("brokers' settings", "warning", () => brokerSettingNotes(local, source)),
    check("message formats", "warning", () => formatNotes(source, topics)),
    check("services", "warning", async () =>
      leftBehindNotes(source, wanted, (await source.admin.describeWorkloads())?.workloads),
    ),
    check("quotas", "info", () => quotaNotes(source)),
    check("schemas", "warning", () => schemaNotes(local, source, options)),
    check("transactional producers", "info", () => transactionNotes(source, names)),
  ]);
  return { ...preview, notes: notes.flat().sort((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level)) };
}

function definitionNotes({ image }: LocalCluster, source: Source, wanted: Wanted): MirrorNote[] {
  const error = mirrorCreationError(image, { ...wanted, sourceClusterId: source.clusterId });
  return error === undefined ? [] : [mirrorNote("mirror-rejected", { message: error.message })];
}

/**
 * Returns a note if the source has quotas. Errors are ignored, because the request needs DescribeConfigs on the cluster,
 * which a mirror does not need otherwise.
 */
async function quotaNotes(source: Source): Promise<MirrorNote[]> {
  const { length } = await source.admin.describeClientQuotas({}).catch(() => []);
  const message = `The source has ${countText(length, "client quota")}. Quotas are not copied; set them here with moldau quota set.`;
  return length === 0 ? [] : [{ level: "info", kind: "config", subject: "", message }];
}

/** The source lists only the ids that the user may describe, and names topics only for open transactions. */
async function transactionNotes(source: Source, topics: readonly string[]): Promise<MirrorNote[]> {
  if (topics.length === 0) return [];
  const ids = (await source.admin.listTransactions()).map(({ transactionalId }) => transactionalId);
  return mirrorNotes("transactional-producers", { names: ids });
}

/**
 * Returns an error's message with Kafka's keys in place of the client's option names, because a mirror is configured with the
 * keys.
 */
function causeOf(error: unknown): string {
  return messageOf(error)
    .replace(/omit `\w+` \(([^)]*)\)/, "set $1")
    .replace(/`[\w.]+`(?: and `[\w.]+`)? \(([^)]*)\)/g, "$1")
    .replace(/\.$/, "");
}
