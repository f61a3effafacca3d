import { backoffMs, NO_NODE, type NodeId, timerMs } from "@moldau/base";
import {
  type ControlSettings,
  leaderlessPartitions,
  mayLead,
  recoverLeadersInSteps,
  type Silences,
} from "@moldau/control";
import type { RoleContext } from "@moldau/host";
import { ConfigResourceType, type MetadataDelta } from "@moldau/metadata";
import { type ControllerQueue, isTemporaryFailure } from "../metadata/controller-queue";
import type { MetadataLog } from "../metadata/metadata-log";
import type { Quorum } from "../quorum";
import { SURVEY_PARTITIONS_MAX, surveyLogs } from "./survey-logs";

const DEADLINE_MS = 5_000;
const BACKOFF = { firstMs: 20, maxMs: 2_000 };
/** How long an election that does not need all replicas waits for a running broker's response. */
const RESPONSE_WAIT_MS = 5_000;

interface Parts {
  metadata: Pick<MetadataLog, "image" | "onChange">;
  queue: Pick<ControllerQueue, "decide">;
  quorum: Pick<Quorum, "isActive" | "onLeadership">;
  settings: ControlSettings;
  sessions: Silences;
}

/**
 * Compares the replicas of partitions without a leader, and elects the most complete ones. Such logs do not change, so a round is
 * repeated only after a change of the metadata or a missing response. It keeps no state that a new controller would need.
 */
export class LeaderRecovery {
  #timer: NodeJS.Timeout | undefined;
  readonly #interval: NodeJS.Timeout;
  #isRunning = false;
  #isDue = false;
  #isStopped = false;
  #retries: { count: number; sinceMs: number } | undefined;
  #loggedAwaited = "";

  constructor(
    private readonly context: RoleContext<"controller">,
    private readonly parts: Parts,
  ) {
    parts.metadata.onChange((delta) => {
      if (parts.quorum.isActive && concernsRecovery(delta)) this.#wake();
    });
    parts.quorum.onLeadership(() => this.#wake());
    // A topic's configuration may have begun to allow unclean elections.
    const intervalMs = timerMs(context.config.number("unclean.leader.election.interval.ms"));
    this.#interval = setInterval(() => this.#wake(), intervalMs);
    this.#interval.unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#interval);
    clearTimeout(this.#timer);
  }

  #wake(delayMs = 0): void {
    this.#isDue = true;
    if (this.#isRunning || this.#isStopped) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#run(), timerMs(delayMs));
    this.#timer.unref();
  }

  async #run(): Promise<void> {
    const { clock, telemetry } = this.context;
    const sinceMs = this.#retries?.sinceMs ?? clock.monotonicMs();
    this.#isRunning = true;
    this.#isDue = false;
    const mustRepeat = await this.#round(clock.monotonicMs() - sinceMs >= RESPONSE_WAIT_MS).catch((error: unknown) => {
      if (!isTemporaryFailure(error)) telemetry.log.error({ err: error }, "a comparison of replicas failed");
      return true;
    });
    this.#isRunning = false;
    this.#retries = mustRepeat ? { sinceMs, count: (this.#retries?.count ?? -1) + 1 } : undefined;
    if (this.#isDue) this.#wake();
    else if (this.#retries) this.#wake(backoffMs(BACKOFF, this.#retries.count, Math.random()));
  }

  /**
   * Requests the logs of all leaderless partitions, and elects leaders where that is safe. `isOverdue` means that
   * `RESPONSE_WAIT_MS` has passed. Returns whether a running broker has to be asked again.
   */
  async #round(isOverdue: boolean): Promise<boolean> {
    const { metadata, queue, quorum, settings, sessions } = this.parts;
    const { log } = this.context.telemetry;
    if (!quorum.isActive) return false;
    const all = leaderlessPartitions(metadata.image).filter(([, partition]) =>
      partition.replicas.some((id) => mayLead(metadata.image, partition, id)),
    );
    const awaited = new Set<NodeId>();
    let lacksResponse = false;
    for (let i = 0; i < all.length && !this.#isStopped; i += SURVEY_PARTITIONS_MAX) {
      const partitions = all.slice(i, i + SURVEY_PARTITIONS_MAX);
      const { survey } = await surveyLogs(this.context, { image: metadata.image, partitions, deadlineMs: DEADLINE_MS });
      const { reply } = await queue.decide((image) =>
        recoverLeadersInSteps(image, settings, { survey, partitions, isOverdue, silences: sessions }),
      );
      if (reply.elected > 0) log.info({ partitions: reply.elected }, "the most complete replicas were elected");
      for (const id of reply.awaited) awaited.add(id);
      lacksResponse ||= reply.lacksResponse;
    }
    const brokers = [...awaited].sort((a, b) => a - b);
    if (brokers.length > 0 && brokers.join() !== this.#loggedAwaited) {
      log.info(
        { brokers },
        "offline partitions wait for brokers that may have more records; see moldau cluster replicas",
      );
    }
    this.#loggedAwaited = brokers.join();
    return lacksResponse;
  }
}

function concernsRecovery({ nodes, topics, configs, after }: MetadataDelta): boolean {
  if (nodes.size > 0 || configs.some(({ type }) => type === ConfigResourceType.BROKER)) return true;
  for (const { id, partitions } of topics.values())
    for (const partition of partitions) if (after.partition(id, partition)?.leader === NO_NODE) return true;
  return false;
}
