// Finds where the tasks of a topology start to read, so that input is neither skipped nor applied twice.
//
// A suspect is an input partition that has no committed offset, although it may have been processed before; see `InputHistory`.
import { setTimeout as delay } from "node:timers/promises";
import type { Admin, CommittedOffset, TopicPartitionName } from "@moldau/client";
import type { StateDirectory } from "@moldau/state-store";
import type { OffsetReset, TaskPosition, TopologyPlan } from "@moldau/topology";
import { resetAdvice } from "@moldau/problems";
import type { TopologyOptions } from "../api/options";
import type { StreamsWarning } from "../api/status";
import { StreamsRuntimeError } from "../errors";
import type { OffsetLookup } from "../reading/offset-lookup";
import { type InputHistory, presenceIn, type Suspect } from "../topics/input-history";
import type { Topics } from "../topics/prepare-topics";
import { idsOf } from "../topics/topic-ids";
import { inputStart } from "./start-offsets";

export interface InputServices {
  readonly plan: TopologyPlan;
  readonly options: TopologyOptions;
  readonly topics: Topics;
  readonly directory: StateDirectory | undefined;
  readonly offsets: OffsetLookup;
  readonly warn: (
    code: StreamsWarning["code"],
    message: string,
    details?: Pick<StreamsWarning, "isLossless" | "damagedPartition">,
  ) => void;
  readonly admin: Admin;
  readonly signal: AbortSignal;
  /** The partitions that have a committed record. */
  withRecords(partitions: readonly TopicPartitionName[]): Promise<TopicPartitionName[]>;
}

export interface InputPosition extends TaskPosition {
  /** The leader epoch of the record before `offset`, or `NO_EPOCH` if it is unknown. */
  readonly leaderEpoch: number;
}

const NO_EPOCH = -1;
/** A mirror copies offsets well within this time, which is many times the default of `moldau.mirror.sync.interval.ms`. */
const COPIED_WITHIN_MS = 30_000;
const POLL_MS = 200;

export class InputStarts {
  private checking: Promise<void> | undefined;

  constructor(
    readonly history: InputHistory,
    private readonly services: InputServices,
  ) {}

  /** @throws StreamsRuntimeError if offsets are lost while the state that was computed from their records remains */
  check(): Promise<void> {
    return (this.checking ??= this.findLostOffsets().finally(() => (this.checking = undefined)));
  }

  /**
   * Returns where a task starts to read an input: at its committed offset if that is valid, and otherwise as `offsetReset`
   * says. `known` is the last position of a task that restarts. It applies if the offset has been deleted, or was never
   * committed.
   */
  async startOf(input: TopicPartitionName, known: InputPosition | undefined): Promise<InputPosition> {
    const { offsets, plan, topics, warn } = this.services;
    const { topic, partition } = input;
    const last = (await offsets.committed(input)) ?? known;
    const range = await offsets.range(input);
    await offsets.confirmTopic(input, topics.get(topic)!.topicId);
    if (last === undefined) {
      await this.check();
      if (this.isReplaced(input) && (await offsets.committed(input))) return this.startOf(input, known);
    }
    const isRecreated = last !== undefined && this.history.isOfDeletedTopic(last);
    const isNew = isRecreated || (last === undefined && this.history.isNew(input));
    const reset = this.resetFor(topic, { isNew });
    const leaderEpoch = leaderEpochOf(last, known);
    const committed = isRecreated ? undefined : last?.offset;
    const truncation =
      committed === undefined
        ? undefined
        : await offsets.truncation({ topic, partition, offset: committed, leaderEpoch });
    const start = inputStart(committed, range, reset, truncation);
    const problem = isRecreated ? "the topic was recreated" : start.problem;
    const name = `${topic}-${partition}`;
    if (start.at === "none") {
      throw new StreamsRuntimeError(
        "NO_OFFSET",
        `Application ${plan.applicationId} cannot read ${name}: ${problem ?? "it has no committed offset"}, and offsetReset is "none". ` +
          "Reset the offsets of the application's group, or choose another offsetReset.",
      );
    }
    const offset = start.at === "latest" ? await offsets.lastStable(input) : start.at;
    const hasMissedRecords = committed !== undefined && committed < range.start;
    // A paused task commits nothing, so its next start misses the same offsets.
    const details = hasMissedRecords ? { damagedPartition: name } : {};
    if (problem !== undefined)
      warn("OFFSET_RESET", `Reading ${name} continues at offset ${offset}, because ${problem}.`, details);
    return {
      topic,
      offset,
      leaderEpoch: offset === committed ? leaderEpoch : NO_EPOCH,
      metadata: last?.metadata ?? "",
    };
  }

  onCommitted(positions: readonly TopicPartitionName[]): void {
    const changes = positions.map((at) => this.history.noteCommit(at));
    if (changes.includes(true)) this.save();
  }

  private async findLostOffsets(): Promise<void> {
    const { history } = this;
    const { warn } = this.services;
    const offsets = await this.groupOffsets();
    history.learn(offsets);
    const suspects = await this.confirmLost(history.suspects(offsets));
    const skipping = await this.topicsThatMaySkip(suspects.filter((at) => history.wasCommitted(at)));
    for (const topic of history.startAfresh(suspects)) {
      warn("OFFSET_RESET", `The committed offsets of ${topic} have expired or were deleted, so offsetReset applies.`, {
        isLossless: !skipping.includes(topic),
      });
    }
    this.save();
  }

  /**
   * Returns the suspects that may start without an offset. If any of them has state or had a commit, it reads the offsets again, and
   * returns only such suspects.
   * @throws StreamsRuntimeError if a suspect has both state and records
   */
  private async confirmLost(suspects: Suspect[]): Promise<Suspect[]> {
    const { history } = this;
    const { offsets, plan } = this.services;
    const hasState = await this.stateOf(suspects);
    const doubtful = suspects.filter((at) => hasState(at) || history.wasCommitted(at));
    if (doubtful.length === 0) return suspects;
    await this.untilCopied(doubtful.filter((at) => this.isReplaced(at)));
    // A commit may have been completed since the offsets were read, or may be visible in the changelog first.
    await Promise.all(doubtful.map((at) => offsets.committed(at)));
    const confirmed = history.suspects(await this.groupOffsets()).filter(presenceIn(doubtful));
    const withState = confirmed.filter(hasState);
    const ranges = await Promise.all(withState.map((at) => offsets.range(at)));
    if (ranges.some(({ start, end }) => start < end)) throw lostOffsets(plan.applicationId, withState);
    return confirmed;
  }

  /** Whether a failback has replaced the topic with a mirrored copy from another cluster. The topic then has more than one id. */
  private isReplaced({ topic }: TopicPartitionName): boolean {
    return idsOf(this.services.topics.get(topic)!).length > 1;
  }

  /** A failback deletes the offsets together with the topic that it replaces, and copies them from its source afterwards. */
  private async untilCopied(inputs: readonly TopicPartitionName[]): Promise<void> {
    const { offsets, signal } = this.services;
    const deadlineMs = performance.now() + COPIED_WITHIN_MS;
    while (performance.now() < deadlineMs) {
      const commits = await Promise.all(inputs.map(offsets.lastCommitted));
      if (commits.every((commit) => commit !== undefined)) return;
      await delay(POLL_MS, undefined, { signal });
    }
  }

  /** Where an input without a valid offset starts. No record of a repartition topic, or of a new partition, may be skipped. */
  private resetFor(topic: string, { isNew }: { isNew: boolean }): OffsetReset {
    if (this.services.plan.repartitionTopics.some(({ name }) => name === topic)) return "earliest";
    const chosen = this.offsetResetOf(topic);
    return isNew && chosen === "latest" ? "earliest" : chosen;
  }

  private offsetResetOf(topic: string): OffsetReset {
    const { options, plan } = this.services;
    return plan.offsetResets.get(topic) ?? options.offsetReset ?? "earliest";
  }

  /**
   * Returns the topics in which a reset of the offsets may skip records. The lost offsets are unknown, so only a start at
   * offset 0 is certain to skip nothing.
   */
  private async topicsThatMaySkip(inputs: readonly TopicPartitionName[]): Promise<string[]> {
    const ranges = await Promise.all(inputs.map((at) => this.services.offsets.range(at)));
    return inputs.flatMap(({ topic }, index) => {
      const { start, end } = ranges[index]!;
      const firstOffset = this.offsetResetOf(topic) === "latest" ? end : start;
      return firstOffset > 0 ? [topic] : [];
    });
  }

  private async groupOffsets(): Promise<CommittedOffset[]> {
    const { admin, plan } = this.services;
    return (await admin.committedOffsets(plan.applicationId)).filter(({ offset }) => offset >= 0);
  }

  /** Returns a function that tells whether a store has state that was computed from a suspect's records. */
  private async stateOf(suspects: readonly Suspect[]): Promise<(suspect: Suspect) => boolean> {
    const { options } = this.services;
    const hasRecords = presenceIn(await this.services.withRecords(suspects.flatMap(({ changelogs }) => changelogs)));
    return ({ changelogs, unlogged }) =>
      changelogs.some(hasRecords) || unlogged.some(({ storage = options.storage }) => storage !== "memory");
  }

  private save(): void {
    const { directory, warn } = this.services;
    directory?.writeInputs(this.history.notes).catch((error: Error) => warn("RETRY", error.message));
  }
}

/** A commit from outside the group stores no epoch, but a task that restarts at the same offset still knows it. */
function leaderEpochOf(last: Omit<InputPosition, "topic"> | undefined, known: InputPosition | undefined): number {
  if (last === undefined) return NO_EPOCH;
  const knownEpoch = known?.offset === last.offset ? known.leaderEpoch : NO_EPOCH;
  return Math.max(last.leaderEpoch, knownEpoch);
}

function lostOffsets(applicationId: string, lost: readonly Suspect[]): StreamsRuntimeError {
  const topics = [...new Set(lost.map(({ topic }) => topic))];
  const cleanUp = lost.some(({ unlogged }) => unlogged.length > 0)
    ? " Call cleanUp() to empty the stores without a changelog."
    : "";
  const topicFlags = topics.map((topic) => `--topic ${topic}`).join(" ");
  const reset = `moldau kafka-consumer-groups --bootstrap-server HOST:PORT --group ${applicationId} --reset-offsets ${topicFlags} --execute`;
  return new StreamsRuntimeError(
    "NO_OFFSET",
    `Application ${applicationId} has state, but its offsets of ${topics.join(", ")} have expired or were deleted, ` +
      "so records could be skipped or applied twice. " +
      `To keep the state, run "${reset}" with --to-datetime and the time at which the application stopped, ` +
      `or with --to-earliest for a recreated topic. ${resetAdvice(applicationId)}${cleanUp}`,
  );
}
