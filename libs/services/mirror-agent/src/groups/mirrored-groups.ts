// Keeps a group from running in both clusters at once. A mirrored group is "following" while it runs at the source and its
// offsets are copied, "moving" during their final copy, and "moved" once it runs here. The gateway calls `admit` before a
// member joins, which checks the source and moves the group if necessary. It calls `refresh` before it serves the offsets of a
// following group, and `writeBack` after a commit during a cut-over. `GroupRuns` lets concurrent requests for a group share one
// such run.
import { BoundedMap } from "@moldau/base";
import type { MirroredGroups } from "@moldau/host";
import { isFollowing, isGroupHeld, writesOffsetsBack } from "@moldau/metadata";
import { selectsGroup } from "@moldau/mirror";
import { sleep, within } from "@moldau/timers";
import type { LocalCluster } from "../local-cluster";
import { messageOf } from "../mirror-error";
import type { Session } from "../session";
import { copyOffsets, entryOf, mirroredTopicsOf, readHighWatermarks } from "./copy-offsets";
import { GroupReview } from "./group-review";
import { localOffsetsOf } from "./local-groups";
import { moveGroup } from "./move-group";
import { GroupRuns } from "./scheduling";
import { offsetsAt, writeOffsetsAt } from "./source-groups";

/** How long a request that can succeed without the source waits for it. */
const SOURCE_WAIT_MS = 1_000;
const MOVE_PAUSE_MS = 300;
/** A group that the source does not have is looked up, and a failure is logged, at most once in this time. */
const REPEAT_MS = 30_000;
const REMEMBERED_MAX = 10_000;

type Sessions = () => Promise<Session[]>;

export function createMirroredGroups(local: LocalCluster, sessions: Sessions): MirroredGroups {
  return new GroupRequests(local, sessions);
}

class GroupRequests implements MirroredGroups {
  readonly #lastTimesMs = new BoundedMap<string, number>(REMEMBERED_MAX);
  /** The groups that a look-up has found in use at a source, until the metadata has a newer entry for them than `version`. */
  readonly #unrecorded = new BoundedMap<string, { session: Session; version: number | undefined }>(REMEMBERED_MAX);
  /** The look-ups of groups without an entry that their sources have not responded to yet. */
  readonly #firstLookUps = new Set<{ session: Session; groupId: string }>();
  readonly #lookUps = this.#runsOf("the source was not checked for a group", (session, groupId) =>
    this.#lookUp(session, groupId),
  );
  readonly #refreshes = this.#runsOf("offsets of a group were not refreshed", refresh);
  readonly #writeBacks = this.#runsOf("offsets of a group were not written to the source", writeBack);
  readonly #moves = new GroupRuns(async (groupId) => {
    await this.#atSources(groupId, "group cannot move to this cluster yet", moveGroup);
    if (isGroupHeld(this.local.image, groupId)) await sleep(MOVE_PAUSE_MS);
  });
  readonly #recordings = new GroupRuns(async (groupId) => {
    await this.#lookUps.join(groupId);
    if (this.#isUnrecorded(groupId)) await sleep(MOVE_PAUSE_MS);
  });

  constructor(
    private readonly local: LocalCluster,
    private readonly sessions: Sessions,
  ) {}

  /** Resolves with whether the group may run here, after waiting at most `waitMs` for its move. */
  async admit(groupId: string, { waitMs, signal }: { waitMs: number; signal: AbortSignal }): Promise<boolean> {
    const { clock } = this.local.context;
    const deadlineMs = clock.monotonicMs() + waitMs;
    const isHeld = () => isGroupHeld(this.local.image, groupId);
    const mustWait = () => isHeld() || this.#isUnrecorded(groupId) || this.#awaitsSource(groupId);
    if (!mustWait()) {
      await this.#briefly(groupId, this.#lookUps, (session) => {
        const state = entryOf(session, groupId)?.state;
        return state === "moved" || (state === undefined && !this.#isRecent(`${session.name}:${groupId}`));
      });
    }
    // The waits are short, because a failover or another gateway may release the group while the source is silent.
    while (mustWait() && !signal.aborted && clock.monotonicMs() < deadlineMs) {
      await within(MOVE_PAUSE_MS, (isHeld() ? this.#moves : this.#recordings).join(groupId), undefined);
    }
    return !mustWait();
  }

  refresh(groupId: string): Promise<void> {
    return this.#briefly(groupId, this.#refreshes, (session) => entryOf(session, groupId)?.state === "following");
  }

  writeBack(groupId: string): Promise<void> {
    return this.#briefly(groupId, this.#writeBacks, (session) => {
      const state = entryOf(session, groupId)?.state;
      return state === "moved" || state === undefined;
    });
  }

  async #lookUp(session: Session, groupId: string): Promise<void> {
    const lookUp = { session, groupId };
    if (entryOf(session, groupId) === undefined) this.#firstLookUps.add(lookUp);
    try {
      await new GroupReview(session).one(groupId, (isInUse, version) => {
        this.#firstLookUps.delete(lookUp);
        if (isInUse) this.#unrecorded.set(groupId, { session, version });
        else if (this.#unrecorded.get(groupId)?.session === session) this.#unrecorded.delete(groupId);
      });
    } finally {
      this.#firstLookUps.delete(lookUp);
      // The time is noted only after the look-up, so that members that join at the same time all wait for the result.
      this.#noteTime(`${session.name}:${groupId}`);
    }
  }

  /**
   * Whether the group's first look-up is pending at a reachable source. A slow source may be running the group, whose members
   * here would then read its records again.
   */
  #awaitsSource(groupId: string): boolean {
    for (const { session, groupId: id } of this.#firstLookUps) {
      if (id === groupId && session.source.isReachable && isSelected(session, groupId)) return true;
    }
    return false;
  }

  #isUnrecorded(groupId: string): boolean {
    const { session, version } = this.#unrecorded.get(groupId) ?? {};
    if (session === undefined) return false;
    if (isSelected(session, groupId) && entryOf(session, groupId)?.version === version) return true;
    this.#unrecorded.delete(groupId);
    return false;
  }

  /** Begins a run if some mirror needs it, and waits for it. Only a first look-up waits for an unreachable source. */
  async #briefly(groupId: string, runs: GroupRuns, needs: (session: Session) => boolean): Promise<void> {
    const run = async () => {
      const concerned = (await this.#sessionsOf(groupId)).filter(needs);
      if (concerned.length === 0) return;
      const done = runs.fresh(groupId);
      // The source may be back, and a group that starts here unchecked would stay a local one.
      const isUnchecked =
        runs === this.#lookUps && concerned.some((session) => entryOf(session, groupId) === undefined);
      if (isUnchecked || concerned.some(({ source }) => source.isReachable)) await done;
    };
    await within(SOURCE_WAIT_MS, run(), undefined);
  }

  #runsOf(failure: string, work: Work): GroupRuns {
    return new GroupRuns((groupId) => this.#atSources(groupId, failure, work));
  }

  async #atSources(groupId: string, failure: string, work: Work): Promise<void> {
    const attempt = async (session: Session) => {
      const reason = await work(session, groupId).catch(messageOf);
      if (typeof reason !== "string" || session.signal.aborted || this.#isRecent(`${failure}:${groupId}`)) return;
      this.#noteTime(`${failure}:${groupId}`);
      this.local.context.telemetry.log.info({ mirror: session.name, group: groupId, reason }, failure);
    };
    await Promise.all((await this.#sessionsOf(groupId)).map(attempt));
  }

  /** Returns the sessions of the mirrors that copy the group. Errors are ignored here, because the mirror's status reports them. */
  async #sessionsOf(groupId: string): Promise<Session[]> {
    const all = await this.sessions().catch((): Session[] => []);
    return all.filter((session) => {
      const { mirror } = session;
      return isFollowing(mirror) && (selectsGroup(mirror.options, groupId) || entryOf(session, groupId) !== undefined);
    });
  }

  #isRecent(key: string): boolean {
    return this.local.context.clock.monotonicMs() - (this.#lastTimesMs.get(key) ?? -Infinity) < REPEAT_MS;
  }

  #noteTime(key: string): void {
    this.#lastTimesMs.set(key, this.local.context.clock.monotonicMs());
  }
}

/** Whether the mirror still copies the group. */
function isSelected({ mirror, signal }: Session, groupId: string): boolean {
  return !signal.aborted && isFollowing(mirror) && selectsGroup(mirror.options, groupId);
}

/** Resolves with a reason if it has not succeeded. */
type Work = (session: Session, groupId: string) => Promise<string | undefined | void>;

async function refresh(session: Session, groupId: string): Promise<void> {
  const entry = entryOf(session, groupId);
  if (entry?.state !== "following") return;
  const { source, local } = session;
  const group = { groupId, isShareGroup: entry.isShareGroup };
  const isMirrored = mirroredTopicsOf(session);
  const [there, here] = await Promise.all([offsetsAt(source, group), localOffsetsOf(local, group), source.refresh([])]);
  const wanted = there.filter(({ topic }) => isMirrored(topic));
  const present = here.filter(({ topic }) => isMirrored(topic));
  const highWatermarkOf = await readHighWatermarks(session, wanted);
  await copyOffsets(session, { groupId, entry, wanted, present, highWatermarkOf });
}

async function writeBack(session: Session, groupId: string): Promise<void> {
  // The state comes first. Otherwise a review would find offsets in both clusters, and make the group a local one.
  if (entryOf(session, groupId) === undefined) await new GroupReview(session).afterFirstCommit(groupId);
  const entry = entryOf(session, groupId);
  if (entry?.state !== "moved" || !writesOffsetsBack(session.mirror)) return;
  const { source, local } = session;
  const group = { groupId, isShareGroup: entry.isShareGroup };
  const isMirrored = mirroredTopicsOf(session);
  await source.refresh([]);
  const offsets = (await localOffsetsOf(local, group)).filter(({ topic }) => isMirrored(topic));
  await writeOffsetsAt(source, group, offsets);
}
