// Schedules the passes that apply the custom resources of each namespace to the cluster. A namespace gets a pass when a watch
// reports a change, after the resync interval, and sooner after a failure. A `Team` is the schedule and cache of one namespace.
import { ownersWithRemovals } from "@moldau/apply";
import { standingOf } from "../core/grants";
import { attempt, type Context, type Loop } from "./loop";
import { namespaceSource } from "./namespace-source";
import { clusterOf, namespaceOfOwner, type PassMemory, resourcePass } from "./resources";

const TICK_MS = 1_000;
const RETRY_MS = 5_000;
/** Each pass has its own connections, and reads all ownership records. */
const PASSES_MAX = 8;

const NOW = 0;
const NEVER = Infinity;

interface Team extends PassMemory {
  /** When the next pass starts. It is `NOW` after a change, and `NEVER` while no further pass is needed. */
  dueMs: number;
  isRunning: boolean;
}

export function namespaceLoops(context: Context): Loop[] {
  const { settings, monitor } = context;
  const { namespaceSelector, formerNamespaces = [] } = settings;
  const listed = Object.keys(settings.namespaces);
  if (!namespaceSelector && listed.length + formerNamespaces.length === 0) return [];

  const teams = new Map<string, Team>();
  function wake(namespace: string): void {
    if (!teams.has(namespace)) teams.set(namespace, { dueMs: NOW, isRunning: false, fingerprints: new Map() });
    teams.get(namespace)!.dueMs = NOW;
  }
  const source = namespaceSource(context, wake);
  for (const name of [...listed, ...formerNamespaces]) wake(name);

  async function run(namespace: string, team: Team): Promise<void> {
    Object.assign(team, { isRunning: true, dueMs: NEVER });
    let pauseMs = RETRY_MS;
    const name = `the namespace ${namespace}`;
    await attempt(context, {
      name,
      async pass() {
        const { object, watch } = await source(namespace);
        const standing = standingOf(namespace, object, settings);
        const problems = await resourcePass(context, { namespace, standing, watch, memory: team });
        // A watch wakes the namespace when it is served again.
        const needsNoFurtherPass = standing.state !== "served" && problems.length === 0;
        pauseMs = needsNoFurtherPass ? NEVER : 1000 * settings.resyncSeconds;
        if (needsNoFurtherPass) watch?.forget(namespace);
        if (standing.state === "deleted") monitor.resources.delete(namespace);
        if (problems.length > 0) throw new Error(problems.join("; "));
      },
    });
    Object.assign(team, { isRunning: false, dueMs: Math.min(team.dueMs, performance.now() + pauseMs) });
    if (team.dueMs !== NEVER) return;
    teams.delete(namespace);
    monitor.forgetLoop(name);
  }

  function startDue(): void {
    const waiting = [...teams].filter(([, { isRunning }]) => !isRunning);
    const due = waiting.filter(([, { dueMs }]) => dueMs <= performance.now()).sort(([, a], [, b]) => a.dueMs - b.dueMs);
    const runningCount = teams.size - waiting.length;
    for (const [name, team] of due.slice(0, PASSES_MAX - runningCount)) void run(name, team);
  }
  setInterval(startDue, TICK_MS);

  /**
   * A namespace that the selector matched may have been deleted while no operator ran. Only the cluster's records of who owns
   * each resource still name it, so they are searched once.
   */
  let hasSearched = !namespaceSelector;
  async function findDeleted(): Promise<void> {
    if (hasSearched) return;
    for (const owner of await ownersWithRemovals(await clusterOf(context))) {
      const namespace = namespaceOfOwner(owner);
      if (namespace !== undefined) wake(namespace);
    }
    hasSearched = true;
  }
  return [{ name: "deleted namespaces", pauseMs: 10_000, pass: findDeleted }];
}
