// Decides in which cluster each consumer group runs. A mirrored group is "following" while it runs at the source and its
// offsets are copied, "moving" during their final copy, and "moved" once it runs here. A "local" group is an unrelated one with
// the same id. The state is stored in the metadata as the group's "entry". A review reads the groups of both clusters, stores
// the transitions, and then copies offsets: from the source for following groups, and during a cut-over back to it for moved
// ones.
import { KafkaError } from "@moldau/base";
import {
  activeMirroredGroupOf,
  belongsToSource,
  groupsOfMirror,
  type GroupTransition,
  hasOwnedBefore,
  isPromoted,
  type Mirror,
  type MirroredGroup,
  mirrorsOf,
  writesOffsetsBack,
} from "@moldau/metadata";
import {
  compareMovedOffsets,
  type GroupOffset,
  nextGroupState,
  type OffsetsOfBoth,
  selectsGroup,
} from "@moldau/mirror";
import { forEachLimited } from "@moldau/timers";
import { MirrorError } from "../mirror-error";
import type { Session } from "../session";
import { countFinishedJobs, type FinishedJobs, writeFinishedJobsBack } from "./copy-job-states";
import { awaitedOffsets, copyOffsets, entryOf, mirroredTopicsOf, readHighWatermarks } from "./copy-offsets";
import { coordinatorError } from "./group-calls";
import { type GroupRef, listLocalGroups, type LocalGroups, readLocalOffsets } from "./local-groups";
import type { OffsetHistory } from "./offset-history";
import { batchesOf, REQUESTS_AT_ONCE } from "./scheduling";
import { type GroupAtSource, listGroupsAt, readGroupAt, readGroupsAt, writeOffsetsAt } from "./source-groups";

/** After this time in `moving`, the gateway that began the move has probably failed. */
const MOVE_MS_MAX = 15_000;

/** What a review has found. The arrays have group ids. */
export class Findings {
  readonly activeAtSource: string[] = [];
  readonly local: string[] = [];
  /** Their offsets refer to records that have not arrived. Only a final review looks for them. */
  readonly ahead: string[] = [];
  readonly uncopied = new Map<string, unknown>();
  readonly notWrittenBack = new Map<string, unknown>();
}

/** What the next review needs to know about a group that is `moving` or `moved`. */
interface Sighting {
  readonly version: number;
  readonly sinceMs: number;
  readonly offsets: OffsetsOfBoth;
  readonly finished: FinishedJobs | undefined;
}

interface ReviewedGroup extends GroupRef {
  readonly atSource: GroupAtSource;
  /** The finished jobs of a share group that has moved. A delayed job keeps its start offset from showing work at the source. */
  finished?: FinishedJobs | undefined;
}

interface Round {
  readonly isFinal: boolean;
  readonly beganMs: number;
  /**
   * The groups' entries in the metadata from before the clusters were read, so that a transition that is based on older facts
   * is rejected.
   */
  readonly entries: ReadonlyMap<string, MirroredGroup>;
  readonly localGroups: LocalGroups;
  readonly findings: Findings;
}

interface Decision extends GroupTransition {
  readonly isChange: boolean;
  readonly offsets: OffsetsOfBoth;
  /** The local offsets of a moved group that the source does not have yet. */
  readonly unwritten: readonly GroupOffset[];
}

/** Compares the groups of both clusters, changes their states, and copies their offsets. */
export class GroupReview {
  readonly #sightings = new Map<string, Sighting>();

  constructor(
    private readonly session: Session,
    private readonly history?: OffsetHistory,
  ) {}

  /** Reviews all groups. `isFinal` marks the last review before a promotion. */
  async all({ isFinal = false } = {}): Promise<Findings> {
    const { session } = this;
    const { source, local } = session;
    const { options } = session.mirror;
    const entries = await this.#selectedEntries();
    for (const groupId of this.#sightings.keys()) if (!entries.has(groupId)) this.#sightings.delete(groupId);
    this.history?.keepOnly(entries);
    const beganMs = local.context.clock.nowMs();
    const findings = new Findings();
    if (options.groups.length === 0) return findings;
    // This verifies the cluster id, so that the offsets of another cluster at the same address are never copied.
    await source.refresh([]);
    const [listed, localGroups] = await Promise.all([listGroupsAt(source, options), listLocalGroups(local)]);
    const known = new Set([...listed.keys(), ...entries.keys()]);
    const others = [...localGroups.byId.values()].filter(({ groupId }) => !known.has(groupId));
    for (const groupIds of batchesOf([...known, ...(await this.#startedHere(others))].sort())) {
      session.signal.throwIfAborted();
      const atSource = await readGroupsAt(source, groupIds, { listed, isMirrored: mirroredTopicsOf(session) });
      await this.#review(atSource, { isFinal, beganMs, entries, localGroups, findings });
    }
    return findings;
  }

  /**
   * Finds out whether the source has begun to use a group since the last periodic review. `onResponse` receives the result
   * before the controller has stored it, together with the version of the entry that has to change.
   */
  async one(groupId: string, onResponse: (isInUse: boolean, version: number | undefined) => void): Promise<void> {
    const entry = entryOf(this.session, groupId);
    const group = await this.#readOne(groupId);
    const hasReturnedToSource = entry?.state === "moved" && group.hasMembers;
    const isInUse = group.usesMirror && (entry === undefined || hasReturnedToSource);
    onResponse(isInUse, entry?.version);
    if (isInUse) await this.#reviewOne(groupId, group, entry);
  }

  /** During a cut-over: decides the state of a group that has none, if it has offsets in mirrored topics here. */
  async afterFirstCommit(groupId: string): Promise<void> {
    const started = await this.#startedHere([{ groupId, isShareGroup: false }]);
    if (started.length > 0) await this.#reviewOne(groupId, await this.#readOne(groupId), undefined);
  }

  async #readOne(groupId: string): Promise<GroupAtSource> {
    const { source } = this.session;
    const isMirrored = mirroredTopicsOf(this.session);
    const [group] = await Promise.all([readGroupAt(source, groupId, { isMirrored }), source.refresh([])]);
    return group;
  }

  /** `entry` is from before `group` was read. */
  async #reviewOne(groupId: string, group: GroupAtSource, entry: MirroredGroup | undefined): Promise<void> {
    const entries = new Map(entry && [[groupId, entry]]);
    const localGroups = await listLocalGroups(this.session.local);
    await this.#review(new Map([[groupId, group]]), {
      isFinal: false,
      beganMs: 0,
      entries,
      localGroups,
      findings: new Findings(),
    });
  }

  /** Releases the groups that the options do not select any more, with their offsets. */
  async #selectedEntries(): Promise<Map<string, MirroredGroup>> {
    const { local, name, mirror } = this.session;
    const entries = groupsOfMirror(local.image, name);
    for (const released of batchesOf([...entries].filter(([groupId]) => !selectsGroup(mirror.options, groupId)))) {
      const transitions = released.map(([groupId, { version, isShareGroup }]) => ({ groupId, version, isShareGroup }));
      await local.change(name, { kind: "groups", transitions });
      for (const [groupId] of released) entries.delete(groupId);
    }
    return entries;
  }

  /** Returns those of the groups that read mirrored topics during a cut-over. They may have to go to the source too. */
  async #startedHere(groups: readonly GroupRef[]): Promise<string[]> {
    const { local, mirror } = this.session;
    if (!writesOffsetsBack(mirror)) return [];
    const isMirrored = mirroredTopicsOf(this.session);
    const found: string[] = [];
    for (const batch of batchesOf(groups.filter(({ groupId }) => selectsGroup(mirror.options, groupId)))) {
      for (const [groupId, offsets] of await readLocalOffsets(local, batch)) {
        if (Array.isArray(offsets) && offsets.some(({ topic }) => isMirrored(topic))) found.push(groupId);
      }
    }
    return found;
  }

  async #review(atSource: ReadonlyMap<string, GroupAtSource | Error>, round: Round): Promise<void> {
    const { entries, localGroups, findings } = round;
    const groups: ReviewedGroup[] = [];
    for (const [groupId, group] of atSource) {
      const here = entries.get(groupId) ?? localGroups.byId.get(groupId);
      if (group instanceof Error) findings.uncopied.set(groupId, group);
      else if (group.usesMirror || here !== undefined) {
        if (round.isFinal && !isConcerned(this.session.mirror, group)) continue;
        if (group.usesMirror && group.hasMembers) findings.activeAtSource.push(groupId);
        groups.push({ groupId, isShareGroup: (here ?? group).isShareGroup === true, atSource: group });
      }
    }
    const movedQueues = groups.filter(
      ({ groupId, isShareGroup }) => isShareGroup && entries.get(groupId)?.state === "moved",
    );
    await forEachLimited(movedQueues, REQUESTS_AT_ONCE, async (group) => {
      group.finished = await countFinishedJobs(this.session, group.groupId, group.atSource.offsets).catch(
        () => undefined,
      );
    });
    const localOffsets = await readLocalOffsets(this.session.local, groups);
    const decisions = groups.flatMap((group) => {
      const offsets = localGroups.isKnown(group.groupId)
        ? localOffsets.get(group.groupId)!
        : coordinatorError(KafkaError.COORDINATOR_NOT_AVAILABLE);
      if (!(offsets instanceof Error)) return this.#decide(group, offsets, round);
      findings.uncopied.set(group.groupId, offsets);
      return [];
    });
    await this.#copy(await this.#transition(decisions, round), round);
  }

  /** Collects the facts about one group, from which `nextGroupState` chooses its state. */
  #decide(group: ReviewedGroup, allLocal: readonly GroupOffset[], round: Round): Decision {
    const { groupId, isShareGroup, atSource, finished } = group;
    const { local, mirror } = this.session;
    const entry = round.entries.get(groupId);
    // Share groups and other groups cannot take each other's offsets.
    const isSameKind = (atSource.isShareGroup ?? isShareGroup) === isShareGroup;
    const isHeld = entry !== undefined && belongsToSource(entry);
    const isMirrored = mirroredTopicsOf(this.session);
    const offsets = {
      source: isSameKind ? atSource.offsets : [],
      local: allLocal.filter(({ topic }) => isMirrored(topic)),
    };
    const nowMs = local.context.clock.monotonicMs();
    const sighting = this.#sightings.get(groupId);
    const before = sighting?.version === entry?.version ? sighting : undefined;
    const sinceMs = before?.sinceMs ?? nowMs;
    if (entry?.state === "moving" || entry?.state === "moved") {
      this.#sightings.set(groupId, {
        version: entry.version,
        sinceMs,
        offsets,
        finished: finished ?? before?.finished,
      });
    } else this.#sightings.delete(groupId);
    const { hasSourceAdvanced, unwritten } = compareMovedOffsets(offsets, { before: before?.offsets });
    const hasFinishedMore =
      finished !== undefined && finished.source > Math.max(finished.local, before?.finished?.source ?? Infinity);
    const here = round.localGroups.byId.get(groupId);
    const state = nextGroupState({
      state: entry?.state,
      source: {
        usesMirror: atSource.usesMirror && (isSameKind || !isHeld),
        hasMembers: atSource.hasMembers,
        hasAdvanced: hasSourceAdvanced || hasFinishedMore,
      },
      local: {
        hasMembers: here !== undefined && (here.hasMembers || !isSameKind),
        hasOffsets: allLocal.length > 0,
        hasMirroredOffsets: offsets.local.length > 0,
      },
      isOfOtherMirror: this.#isOfOtherMirror(groupId),
      isAbandoned: nowMs - sinceMs > MOVE_MS_MAX,
      isFailback: hasOwnedBefore(mirror) && isSameKind,
      isForwarding: writesOffsetsBack(mirror),
    });
    const hasOverlapped = entry?.state === "moved" && state === "following" && atSource.hasMembers && here?.hasMembers;
    return {
      overlapMs: hasOverlapped ? local.context.clock.nowMs() : undefined,
      groupId,
      version: entry?.version,
      state,
      isShareGroup,
      isChange: state !== entry?.state,
      offsets,
      unwritten,
    };
  }

  #isOfOtherMirror(groupId: string): boolean {
    const { local, name, mirror } = this.session;
    return activeMirroredGroupOf(local.image, groupId).some(
      (other) =>
        other.mirror !== name &&
        other.state !== "local" &&
        mirrorsOf(local.image).get(other.mirror)?.sourceClusterId === mirror.sourceClusterId,
    );
  }

  /** Returns the decisions that are in force, with their new versions. */
  async #transition(decisions: readonly Decision[], { isFinal, findings }: Round): Promise<Decision[]> {
    const { local, name } = this.session;
    const transitions = decisions
      .filter(({ isChange }) => isChange)
      .map(({ groupId, version, state, isShareGroup, overlapMs }) => ({
        groupId,
        version,
        state,
        isShareGroup,
        overlapMs,
      }));
    try {
      if (transitions.length > 0) await local.change(name, { kind: "groups", transitions });
    } catch (error) {
      // A gateway has moved one of the groups meanwhile, and the next review sees that.
      const isOutdated = error instanceof MirrorError && error.code === KafkaError.INVALID_UPDATE_VERSION;
      if (isFinal || !isOutdated) for (const { groupId } of transitions) findings.uncopied.set(groupId, error);
      return decisions.filter(({ isChange }) => !isChange);
    }
    for (const { groupId, version, state } of transitions) {
      if (version === undefined || state !== "following") continue;
      local.context.telemetry.log.info({ mirror: name, group: groupId }, "group follows the source again");
    }
    return decisions.map((each) => (each.isChange ? { ...each, version: (each.version ?? 0) + 1 } : each));
  }

  async #copy(decisions: readonly Decision[], { isFinal, beganMs, findings }: Round): Promise<void> {
    const { session } = this;
    const isCopied = ({ state }: Decision) => state === "following" || (isFinal && state === "moving");
    const wanted = decisions.filter(isCopied).flatMap(({ offsets }) => offsets.source);
    const highWatermarkOf = await readHighWatermarks(session, wanted);
    const copy = async ({ groupId, state, version, isShareGroup, offsets }: Decision) => {
      const entry = { mirror: session.name, state: state!, version: version!, isShareGroup };
      await copyOffsets(session, { groupId, entry, wanted: offsets.source, present: offsets.local, highWatermarkOf });
      this.history?.note(groupId, offsets.source, { fromMs: beganMs, toMs: session.local.context.clock.nowMs() });
      if (isFinal && (await awaitedOffsets(session, offsets.source, highWatermarkOf)).length > 0) {
        findings.ahead.push(groupId);
      }
    };
    const writeBack = async ({ groupId, isShareGroup, unwritten, offsets }: Decision) => {
      await writeOffsetsAt(session.source, { groupId, isShareGroup }, unwritten);
      for (const start of isShareGroup ? offsets.local : []) await writeFinishedJobsBack(session, groupId, start);
    };
    await forEachLimited(decisions, REQUESTS_AT_ONCE, async (decision) => {
      const { groupId, state } = decision;
      if (state === "local") findings.local.push(groupId);
      else if (isCopied(decision)) {
        await copy(decision).catch((error: unknown) => {
          // A group that has begun to move gets its offsets from the move.
          if (entryOf(session, groupId)?.version === decision.version || isFinal) findings.uncopied.set(groupId, error);
        });
      } else if (state === "moved" && writesOffsetsBack(session.mirror)) {
        await writeBack(decision).catch((error: unknown) => {
          findings.notWrittenBack.set(groupId, error);
        });
      }
    });
  }
}

/** Whether the group may use the topics of the mirror's promotion. One without topics counts unless only some topics move. */
function isConcerned(mirror: Mirror, { topics }: GroupAtSource): boolean {
  if (topics !== undefined) return topics.length === 0 || topics.some((topic) => isPromoted(mirror, topic));
  const { options, promotion } = mirror;
  return promotion?.topics === undefined && (options.topics.includes("*") || !options.groups.includes("*"));
}
