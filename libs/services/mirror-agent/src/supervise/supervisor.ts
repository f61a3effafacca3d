import { isRetriable, KafkaError } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import { isFollowing, type Mirror, mirrorNotesOf, type MirrorTask } from "@moldau/metadata";
import { mirrorNote } from "@moldau/problems";
import { followAccess } from "../access/follow-acls";
import { followGroups } from "../groups";
import { followWorkloads } from "../groups/follow-workloads";
import { GroupConfigs } from "../groups/group-configs";
import { OffsetHistory } from "../groups/offset-history";
import { messageOf, MirrorError } from "../mirror-error";
import { Periodic } from "../periodic";
import { followSchemas } from "../schemas/follow-schemas";
import { reportToSource } from "../services/report-to-source";
import { reviewFailover } from "../services/review-failover";
import type { Session, Task } from "../session";
import { brokerSettingNotes } from "./broker-settings";
import { TopicFollower } from "./follow-topics";
import { recordHandovers } from "./handover";
import { watchLateWrites } from "./late-writes";
import { runPromotion } from "./promotion";

/** The tasks whose subjects rarely change run this many times less often. */
const RARELY = 5;
const STEP_RETRY_MS = 1_000;

const SUBJECTS: Record<MirrorTask, { kind: MirrorNote["kind"]; what: string }> = {
  source: { kind: "source", what: "The source cannot be reached" },
  topics: { kind: "topic", what: "The topics could not be compared with the source's" },
  groups: { kind: "group", what: "The offsets of groups could not be copied" },
  acls: { kind: "acl", what: "The ACLs could not be copied" },
  workloads: { kind: "group", what: "The records of workloads could not be copied" },
  settings: { kind: "config", what: "The settings of the brokers could not be compared" },
  schemas: { kind: "schema", what: "The schemas could not be checked" },
  handover: { kind: "write", what: "The source could not be checked for later writes" },
  standby: { kind: "config", what: "The source could not be told which cluster runs the connectors" },
};

/**
 * The work of a mirror that one gateway does for the whole cluster, until the signal of its session is aborted. Periodic
 * "tasks" copy topics, groups, ACLs and workloads, and store their findings as notes for the mirror's status. "Steps" carry out
 * a promotion or a takeover, and therefore also run after every change of the metadata.
 */
export class Supervisor {
  readonly #topics: TopicFollower;
  readonly #groupConfigs: GroupConfigs;
  readonly #acls: Task;
  readonly #tasks: Periodic[];
  readonly #steps: Periodic[];
  /** The topics are followed by one round at a time. */
  #topicRound: Promise<unknown> = Promise.resolve();
  #seen: Mirror;

  constructor(private readonly session: Session) {
    const { signal, local } = session;
    const intervalMs = local.context.config.number("moldau.mirror.sync.interval.ms");
    const onError = (err: unknown) => {
      if (!isTransient(err))
        local.context.telemetry.log.warn({ mirror: session.name, err }, "a step of a mirror has failed");
    };
    const every = (intervalMs: number, round: () => Promise<void>, gapMs = 0) =>
      new Periodic(round, { intervalMs, gapMs, signal, onError });
    this.#seen = session.mirror;
    this.#topics = new TopicFollower(session);
    this.#groupConfigs = new GroupConfigs(session);
    this.#acls = followAccess(session);
    const history = new OffsetHistory();
    const groups = followGroups(session, history);
    const schemas = followSchemas(session);
    const lateWrites = watchLateWrites(session);
    this.#tasks = [
      every(intervalMs, () => this.#watchSource()),
      every(intervalMs, () =>
        this.#whileCopying("groups", async () => [...(await groups()), ...(await this.#groupConfigs.follow())]),
      ),
      every(RARELY * intervalMs, () => this.#whileCopying("acls", this.#acls)),
      every(RARELY * intervalMs, () => this.#whileCopying("workloads", () => followWorkloads(session))),
      every(RARELY * RARELY * intervalMs, () =>
        this.#whileCopying("settings", () => brokerSettingNotes(local, session.source)),
      ),
      every(RARELY * intervalMs, () => this.#whileCopying("schemas", schemas)),
      every(intervalMs, async () => (session.source.isReachable ? this.#note("handover", lateWrites) : undefined)),
    ];
    const recordUntilDone = async (): Promise<void> => {
      if (await recordHandovers(session)) handovers.wake();
    };
    const handovers = every(STEP_RETRY_MS, recordUntilDone, 50);
    this.#steps = [
      every(STEP_RETRY_MS, () => this.#promote()),
      handovers,
      every(intervalMs, () => this.#note("standby", () => reportToSource(session)), intervalMs / 4),
      every(STEP_RETRY_MS, () => reviewFailover(session, history)),
    ];
  }

  noteMetadata(): void {
    const { mirror } = this.session;
    for (const step of this.#steps) step.wake();
    if (JSON.stringify(mirror) !== JSON.stringify(this.#seen)) for (const task of this.#tasks) task.wake();
    this.#seen = mirror;
  }

  async #promote(): Promise<void> {
    const state = this.session.mirror.promotion?.state;
    if (state !== "checking" && state !== "draining") return;
    await runPromotion(this.session, async () => [
      ...(await this.#followTopics(await this.#listTopics(), true)),
      ...(await this.#acls()),
      ...(await followWorkloads(this.session)),
      ...(await this.#groupConfigs.follow({ isThorough: true })),
    ]);
  }

  async #listTopics(): Promise<string[]> {
    const topics = await this.session.source.refresh(null);
    return topics.filter(({ errorCode }) => errorCode === KafkaError.NONE).map(({ name }) => name);
  }

  #followTopics(names: readonly string[], isThorough = false): Promise<MirrorNote[]> {
    const round = this.#topicRound.then(() => this.#topics.follow(names, { isThorough }));
    this.#topicRound = round.catch(() => undefined);
    return round;
  }

  async #watchSource(): Promise<void> {
    const { mirror, source } = this.session;
    if (mirror.isPaused) return;
    if (!isFollowing(mirror)) {
      await this.#note("source", async () => []);
      await source.refresh([]).catch(() => undefined);
    }
    let names: string[] = [];
    if (isFollowing(mirror)) {
      await this.#note("source", async () => {
        names = await this.#listTopics();
        return [];
      });
    }
    await this.#whileCopying("topics", () => this.#followTopics(names));
  }

  /** Runs a task only while the mirror is copying. After a takeover it clears the task's notes, which no longer apply. */
  async #whileCopying(task: MirrorTask, run: Task): Promise<void> {
    const { mirror, source } = this.session;
    if (!isFollowing(mirror)) return this.#note(task, async () => []);
    if (!mirror.isPaused && mirror.phase !== "draining" && source.isReachable) await this.#note(task, run);
  }

  /** Runs a task, and stores its notes, or a note about its failure, in the metadata if they have changed. */
  async #note(task: MirrorTask, run: Task): Promise<void> {
    const { local, name, signal, source } = this.session;
    const notes = await run().catch((error: unknown): MirrorNote[] | undefined => {
      if (task !== "source" && (isTransient(error) || !source.isReachable)) return undefined;
      const { kind, what } = SUBJECTS[task];
      const note = mirrorNote(task === "source" ? "source-failing" : "mirror-task-failing", {
        what,
        error: messageOf(error),
      });
      return [{ ...note, kind }];
    });
    if (notes === undefined || signal.aborted) return;
    // A message may contain a duration, which would write to the metadata log in each round.
    const stored = mirrorNotesOf(local.image, name, task);
    if (task === "source" && notes.length === stored.length && withoutNumbers(notes) === withoutNumbers(stored)) return;
    if (JSON.stringify(notes) !== JSON.stringify(stored)) await local.change(name, { kind: "notes", task, notes });
  }
}

function withoutNumbers(notes: readonly MirrorNote[]): string {
  return notes.map(({ message }) => message.replace(/\d+/g, "")).join();
}

/** The next round retries after such an error, so it is not reported. */
function isTransient(error: unknown): boolean {
  return error instanceof MirrorError && (error.code === KafkaError.INVALID_UPDATE_VERSION || isRetriable(error.code));
}
