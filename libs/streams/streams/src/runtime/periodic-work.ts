// The timers of an engine. Each job waits for its interval after its previous round has ended, so it never overlaps itself, and a slow
// job delays no other. Jobs run outside the engine's mutex: they read, and ask the engine for any change of a task.
import type { Admin } from "@moldau/client";
import type { Output } from "../tasks/output";
import type { HostedTopology } from "./hosted-topology";
import { findChangedTopics, observeEnds, purgeChangelogs, purgeRepartitionTopics } from "./housekeeping";
import { SAMPLE_MS, type Timeouts } from "./timeouts";

const SAMPLE_RATES_MS = 1000;
const WATCH_TOPICS_MS = 5000;
const WATCH_ENDS_MS = 2000;
/** The number of topologies whose offsets are checked in one round. Each costs a request, so they take turns. */
const OFFSET_CHECKS_PER_WATCH = 20;
const PURGE_MS = 30_000;
/** Changelogs are purged rarely, because each of their partitions costs two requests. */
const PURGE_CHANGELOGS_MS = 600_000;
/** The offsets of a group without members expire, and so does an unused transactional id. */
const RENEW_MS = 3_600_000;

interface EngineAccess {
  readonly admin: Admin;
  readonly output: Output;
  readonly timeouts: Timeouts;
  readonly heartbeatIntervalMs: number;
  readonly topologies: ReadonlyMap<string, HostedTopology>;
  hosted(): HostedTopology[];
  rejoinIfDue(): void;
  restart(topology: HostedTopology, changedTopic: string): void;
  /** Forgets topologies that were removed some time ago, so that the readers of their output no longer wait for them. */
  expireLinks(): void;
  /** Makes the next commit include the tasks whose committed offsets are deleted or outdated. */
  restoreOffsets(topologies: readonly HostedTopology[]): Promise<void>;
  /** Commits the offsets of all tasks, including idle ones. */
  recommit(): Promise<void>;
}

interface PeriodicJob {
  readonly everyMs: number;
  readonly run: () => Promise<void> | void;
}

export function periodicJobsOf(engine: EngineAccess): PeriodicJob[] {
  return [
    { everyMs: SAMPLE_RATES_MS, run: rateSampler(engine) },
    { everyMs: 2 * engine.heartbeatIntervalMs, run: () => engine.rejoinIfDue() },
    { everyMs: WATCH_TOPICS_MS, run: () => watchTopics(engine) },
    { everyMs: SAMPLE_MS, run: () => engine.timeouts.sample() },
    { everyMs: WATCH_ENDS_MS, run: () => observeEnds(engine.admin, engine.hosted()) },
    { everyMs: WATCH_TOPICS_MS, run: offsetChecker(engine) },
    { everyMs: PURGE_MS, run: () => purgeUnusedData(engine) },
    { everyMs: WATCH_TOPICS_MS, run: changelogPurger(engine) },
    { everyMs: RENEW_MS, run: () => engine.output.renewIdentity() },
    { everyMs: RENEW_MS, run: () => engine.recommit() },
  ];
}

/** Returns a function that samples the topologies' rates. A rate needs two samples, so the first is taken at once. */
function rateSampler({ topologies }: EngineAccess): () => void {
  const sample = (): void => topologies.forEach((topology) => topology.sampleRate(performance.now()));
  sample();
  return sample;
}

async function watchTopics(engine: EngineAccess): Promise<void> {
  const changes = await findChangedTopics(engine.admin, engine.hosted());
  for (const { topology, topic } of changes) engine.restart(topology, topic);
  engine.expireLinks();
}

/** Returns a job that checks the committed offsets of the next few topologies, and refreshes the limits of output topics. */
function offsetChecker(engine: EngineAccess): () => Promise<void> {
  let unchecked: HostedTopology[] = [];
  return async () => {
    if (unchecked.length === 0) unchecked = engine.hosted();
    await engine.restoreOffsets(unchecked.splice(0, OFFSET_CHECKS_PER_WATCH));
    // `outputChecks` fails the records that a topic would reject. An operator may since have raised a limit that they exceeded.
    for (const { tasks } of engine.hosted()) await tasks?.context.outputChecks?.refresh(engine.admin);
  };
}

async function purgeUnusedData(engine: EngineAccess): Promise<void> {
  for (const topology of engine.hosted()) {
    await topology.tasks?.removeUnusedState(performance.now());
    await purgeRepartitionTopics(engine.admin, topology);
  }
}

/**
 * Returns a job that is called every few seconds, but purges only once in `PURGE_CHANGELOGS_MS`. The frequent calls let the first
 * purge follow soon after the first commit, for instances that run only briefly.
 */
function changelogPurger(engine: EngineAccess): () => Promise<void> {
  let purgedMs = -Infinity;
  return async () => {
    if (performance.now() - purgedMs < PURGE_CHANGELOGS_MS) return;
    if (engine.hosted().every(({ counters }) => counters.commits === 0)) return;
    purgedMs = performance.now();
    for (const topology of engine.hosted()) await purgeChangelogs(engine.admin, topology);
  };
}
