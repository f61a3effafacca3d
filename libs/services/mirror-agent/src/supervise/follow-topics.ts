// Creates and updates the local copies of the source's topics, in periodic rounds. A mirrored topic is "copying" while it
// follows the source, and "owned" after a takeover. In a failback or a return to standby, a local topic is first frozen
// ("saving"), so that the records that only this cluster has can be saved. A "handover" is the offset at which a cluster took a
// partition over.
import { KafkaError, type Uuid } from "@moldau/base";
import type { MirrorHandover, MirrorNote } from "@moldau/extensions";
import {
  copiedConfigsOf,
  handoverOf,
  type MirroredTopic,
  mirroredTopicOf,
  type SourceTopic,
  type TopicImage,
  writesOffsetsBack,
} from "@moldau/metadata";
import { copiesServices, selectsTopic } from "@moldau/mirror";
import { mirrorNote, mirrorNotes } from "@moldau/problems";
import { asInfo, grantRemedy, infoAbout } from "../access/notes";
import { protectionCheck } from "../access/protect-topics";
import { deleteRetentionMs } from "../copy/missed-deletions";
import { messageOf, MirrorError } from "../mirror-error";
import { followingTopics, partitionsOf } from "../mirrored-partitions";
import { mayReplaceSchemaTopic } from "../schemas/follow-schemas";
import { idleServiceTopics } from "../services/service-selection";
import type { Session } from "../session";
import { readHandovers } from "./failback-plan";
import { saveRecords } from "./save-records";
import { overrideNotes, readSourceTopics } from "./source-topics";
import { followDeletions, followRecreated, reportEndsOfStopped } from "./stopped-topics";

/** The settings of all topics are large, so they are read in every fifth round. */
const CONFIG_ROUNDS = 5;
const FAILURES_MAX = 20;
const CHANGES_AT_ONCE = 16;
const NO_TOPICS: MirrorNote = {
  level: "info",
  kind: "topic",
  subject: "",
  message: "The source has no topic that the mirror selects. New ones will be copied.",
  isEmpty: true,
};

/** Gives a mirror the topics, partitions and settings of its source. A note of level `problem` names what it lacks. */
export class TopicFollower {
  #rounds = 0;
  #configNotes: MirrorNote[] = [];

  constructor(private readonly session: Session) {}

  /** Call it after the source's metadata of all topics were requested. */
  async follow(atSource: readonly string[], { isThorough = false } = {}): Promise<MirrorNote[]> {
    const { source, local, name, mirror } = this.session;
    await followDeletions(this.session);
    const following = new Set(followingTopics(local.image, name).map(({ topic }) => topic.name));
    const names = atSource.filter((topic) => following.has(topic) || selectsTopic(mirror.options, topic)).sort();
    const readsAll = this.#rounds++ % CONFIG_ROUNDS === 0 || isThorough;
    const due = names.filter((topic) => readsAll || !this.#isUpToDate(topic));
    const { topics, notes } = await readSourceTopics(source, local, due);
    if (readsAll) this.#configNotes = notes;
    const outcome = {
      conflicts: [] as string[],
      failures: [] as MirrorNote[],
      handovers: once(() => readHandovers(local, source)),
      protection: once(() => protectionCheck(this.session)),
    };
    for (let from = 0; from < topics.length; from += CHANGES_AT_ONCE) {
      await Promise.all(topics.slice(from, from + CHANGES_AT_ONCE).map((topic) => this.#followOrNote(topic, outcome)));
    }
    await this.#recordCompleteness();
    await reportEndsOfStopped(this.session);
    const read = new Set(topics.map((topic) => topic.name));
    const unread = due.filter((topic) => !read.has(topic) && !local.image.topicsByName.has(topic));
    const deselected = [...following].filter((topic) => !selectsTopic(mirror.options, topic));
    return [
      ...mirrorNotes("topics-conflict", { names: outcome.conflicts.sort(), name }),
      ...mirrorNotes("topics-uncopied", { names: unread }),
      ...outcome.failures.sort((a, b) => (a.subject < b.subject ? -1 : 1)).slice(0, FAILURES_MAX),
      ...infoAbout(deselected, "topic", (list) => {
        return `These topics are no longer selected, but are still copied: ${list}. End that with moldau mirror failover ${name} --topic.`;
      }),
      ...(names.length === 0 ? [NO_TOPICS] : []),
      ...localOnlyNotes(this.session, new Set(atSource)),
      ...overrideNotes(local.image, name),
      ...this.#configNotes,
    ];
  }

  #isUpToDate(name: string): boolean {
    const { local, source } = this.session;
    const topic = local.image.topicsByName.get(name);
    const mirrored = topic && mirroredTopicOf(local.image, topic.id);
    if (mirrored?.mirror !== this.session.name || mirrored.state === "saving") return false;
    if (mirrored.state === "owned" && isRecreated(mirrored, source.topic(name)!.topicId)) return false;
    return mirrored.state !== "copying" || topic!.partitions.length >= source.topic(name)!.partitions.length;
  }

  async #followOrNote(topic: SourceTopic, outcome: Outcome): Promise<void> {
    try {
      if (!(await this.#followOne(topic, outcome))) outcome.conflicts.push(topic.name);
    } catch (error) {
      const isOutdated = error instanceof MirrorError && error.code === KafkaError.INVALID_UPDATE_VERSION;
      if (isOutdated) throw error;
      const note = mirrorNote("topic-not-following", {
        subject: topic.name,
        error: messageOf(error).replace(/\.$/, ""),
      });
      // A topic that is being saved prevents a promotion by its state.
      const { image } = this.session.local;
      const isSaving = mirroredTopicOf(image, image.topicsByName.get(topic.name)?.id ?? "")?.state === "saving";
      const isTemporary = isSaving && error instanceof MirrorError && error.code === KafkaError.LEADER_NOT_AVAILABLE;
      outcome.failures.push(isTemporary ? asInfo(note) : note);
    }
  }

  /** Creates or updates the copy of one topic. Returns false if a local topic of the same name prevents that. */
  async #followOne(atSource: SourceTopic, { handovers, protection }: Outcome): Promise<boolean> {
    const { local, name, mirror } = this.session;
    const topicNow = () => local.image.topicsByName.get(atSource.name);
    if (mirroredTopicOf(local.image, topicNow()?.id ?? "")?.mirror !== name) (await protection())(atSource.name);
    const topic = topicNow();
    const mirrored = topic && mirroredTopicOf(local.image, topic.id);
    if (topic === undefined) await local.change(name, { kind: "add-topic", topic: atSource });
    else if (mirrored?.mirror === name) {
      // The fetchers stop a copy whose topic the source has recreated.
      if (mirrored.sourceTopicId !== atSource.sourceTopicId) {
        if (mirrored.state === "saving")
          await saveRecords(this.session, { topic, atSource, handovers: [], copyIs: "here" });
        return (
          mirrored.state !== "owned" ||
          !isRecreated(mirrored, atSource.sourceTopicId) ||
          followRecreated(this.session, topic, atSource)
        );
      }
      if (mirrored.state === "copying") await this.#followChanges(topic, atSource);
      if (mirrored.isReturning) await this.#return(topic, atSource, handovers);
      else if (mirrored.state === "saving") await this.#save(topic, atSource, await handovers());
    } else if (mirror.isFailback && (await handovers()).has(topic.id)) {
      await local.change(name, { kind: "freeze-topic", topicId: topic.id, sourceTopicId: atSource.sourceTopicId });
      await this.#save(topic, atSource, await handovers());
    } else if (topic.name === mirror.options.schemaTopic && (await mayReplaceSchemaTopic(local, topic.name))) {
      await local.change(name, { kind: "add-topic", topic: atSource, replaces: topic.id });
    } else if (mirrored === undefined && (await this.#givesWay(topic, handovers))) {
      await local.change(name, {
        kind: "freeze-topic",
        topicId: topic.id,
        sourceTopicId: atSource.sourceTopicId,
        isUnrelated: true,
      });
    } else return false;
    return true;
  }

  /** Whether a topic that no mirror has created becomes a copy of the source's topic of the same name. */
  async #givesWay({ id, name }: TopicImage, handovers: Outcome["handovers"]): Promise<boolean> {
    const { local, mirror } = this.session;
    if (copiesServices(mirror.options) && idleServiceTopics(local.image).has(name)) return true;
    // It was created here after a takeover, and the source has taken it over in its failback.
    return mirror.returnedMs !== undefined && (await handovers().catch(unlessDenied))?.has(id) === true;
  }

  async #save(topic: TopicImage, atSource: SourceTopic, all: ReadonlyMap<Uuid, MirrorHandover[]>): Promise<void> {
    const handovers = all.get(topic.id);
    if (handovers === undefined) throw new MirrorError("the source has deleted the mirror that took it over");
    await saveRecords(this.session, { topic, atSource, handovers, copyIs: "at-source" });
  }

  /**
   * Returns a topic to standby. The logs diverge at the latest takeover, which is the source's if the source has failed back
   * meanwhile.
   */
  async #return(topic: TopicImage, atSource: SourceTopic, all: Outcome["handovers"]): Promise<void> {
    const own = partitionsOf(topic).flatMap((partition) => handoverOf(this.session.local.image, partition) ?? []);
    const theirs = (await all().catch(unlessDenied))?.get(topic.id) ?? [];
    const isTheirs = (theirs[0]?.endOffset ?? -1) > (own[0]?.endOffset ?? -1);
    await saveRecords(this.session, {
      topic,
      atSource,
      handovers: isTheirs ? theirs : own,
      copyIs: isTheirs ? "at-source" : "here",
    });
  }

  async #followChanges({ id, partitions }: TopicImage, topic: SourceTopic): Promise<void> {
    const { local, name } = this.session;
    const hasSameConfigs = JSON.stringify(copiedConfigsOf(local.image, id)) === JSON.stringify(topic.configs);
    if (hasSameConfigs && partitions.length >= topic.leaderEpochs.length) return;
    await local.change(name, { kind: "follow-topic", topicId: id, topic });
  }

  /** Stores that topics have caught up, and when compacted ones last did, since leaders forget it when they restart. */
  async #recordCompleteness(): Promise<void> {
    const { local, name } = this.session;
    const askedMs = local.context.clock.nowMs();
    const intervalMsOf = (topic: TopicImage) => (deleteRetentionMs(local.image, topic.id) ?? Infinity) / 4;
    const due = followingTopics(local.image, name).filter(
      ({ topic, mirrored: { state, hasCaughtUp, completeAtMs } }) => {
        return state === "copying" && (!hasCaughtUp || askedMs - completeAtMs >= intervalMsOf(topic));
      },
    );
    const all = await local.describe(due.flatMap(({ topic }) => partitionsOf(topic)));
    for (const { topic, mirrored } of due) {
      const states = all.splice(0, topic.partitions.length);
      if (states.some(({ errorCode, completeAgeMs }) => errorCode !== KafkaError.NONE || completeAgeMs < 0)) continue;
      const completeAtMs = askedMs - states.reduce((most, { completeAgeMs }) => Math.max(most, completeAgeMs), 0);
      if (!mirrored.hasCaughtUp || completeAtMs - mirrored.completeAtMs >= intervalMsOf(topic) / 2)
        await local.change(name, { kind: "complete-at", topicId: topic.id, completeAtMs });
    }
  }
}

interface Outcome {
  readonly conflicts: string[];
  readonly failures: MirrorNote[];
  readonly handovers: () => Promise<ReadonlyMap<Uuid, MirrorHandover[]>>;
  readonly protection: () => ReturnType<typeof protectionCheck>;
}

function once<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}

/** A source that does not show its mirrors, as Apache Kafka, is taken to have none. */
function unlessDenied(error: unknown): undefined {
  if (!(error instanceof MirrorError)) throw error;
}

/**
 * Whether the source has another topic under this name now. Topics with saved records do not count. Both clusters may have
 * saved records under the same name.
 */
function isRecreated({ sourceTopicId, savedFrom }: MirroredTopic, idAtSource: Uuid): boolean {
  return savedFrom === undefined && sourceTopicId !== idAtSource;
}

function localOnlyNotes({ local: { image }, mirror, source }: Session, atSource: ReadonlySet<string>): MirrorNote[] {
  if (!writesOffsetsBack(mirror)) return [];
  const names = [...image.topicsByName.values()]
    .filter(
      ({ id, name }) =>
        !name.startsWith("_") &&
        selectsTopic(mirror.options, name) &&
        !atSource.has(name) &&
        !mirroredTopicOf(image, id),
    )
    .map(({ name }) => name)
    .sort();
  return mirrorNotes("topics-only-here", {
    names,
    grant: grantRemedy(source, ["Create"], { type: "topic", names: ["*"] }),
  });
}
