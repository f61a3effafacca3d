// Follows the namespaces of teams, and starts a pass for each one that has changed or is due.
import { ownersWithRemovals } from "@moldau/apply";
import { standingOf } from "../core/grants";
import { isTerminating, type KubeObject } from "../core/objects";
import { coreKind } from "../kubernetes/api";
import { kindFinder, NamespaceWatch } from "../kubernetes/namespace-watch";
import { Watched } from "../kubernetes/watched";
import { attempt, type Context, type Loop } from "./loop";
import { clusterOf, namespaceOfOwner, type PassMemory, resourcePass } from "./resources";

const TICK_MS = 1_000;
const RETRY_MS = 5_000;
/** Each pass has its own connections, and reads all ownership records. */
const PASSES_MAX = 8;

interface Team extends PassMemory {
  dueMs: number;
  isRunning: boolean;
}

export function namespaceLoops(context: Context): Loop[] {
  const { api, settings, monitor } = context;
  const { namespaceSelector, mayWatch, formerNamespaces = [] } = settings;
  const listed = Object.keys(settings.namespaces);
  if (!namespaceSelector && listed.length + formerNamespaces.length === 0) return [];

  const teams = new Map<string, Team>();
  function wake(namespace: string): void {
    if (!teams.has(namespace)) teams.set(namespace, { dueMs: 0, isRunning: false, fingerprints: new Map() });
    teams.get(namespace)!.dueMs = 0;
  }
  const source = (namespaceSelector ? allNamespaces : listedNamespaces)();
  for (const name of [...listed, ...formerNamespaces]) wake(name);

  function allNamespaces(): Source {
    const objects = namespaceObjects(undefined);
    const watch = watchOf(undefined, kindFinder(api));
    return async (name) => ({ object: (await objects.in()).get(name), watch });
  }

  /** A Role ends with its namespace, but a watch would continue, so each namespace object gets its own. */
  function listedNamespaces(): Source {
    const servedKinds = kindFinder(api);
    const objects = new Map([...listed, ...formerNamespaces].map((name) => [name, mayWatch && namespaceObjects(name)]));
    const watches = new Map<string, { uid: string; watch: NamespaceWatch }>();
    return async (name) => {
      const copy = objects.get(name);
      const object = copy
        ? (await copy.in()).get(name)
        : await api.get({ ...coreKind("Namespace"), metadata: { name } });
      const uid = object && !isTerminating(object) ? object.metadata.uid : undefined;
      if (watches.get(name)?.uid !== uid) {
        watches.get(name)?.watch.stop();
        if (uid) watches.set(name, { uid, watch: watchOf(name, servedKinds) });
        else watches.delete(name);
      }
      return { object, watch: watches.get(name)?.watch };
    };
  }

  function namespaceObjects(name: string | undefined): Watched<KubeObject> {
    return new Watched({
      api,
      mayWatch,
      collection: () => ({ ...coreKind("Namespace"), name }),
      onChange({ before, after }) {
        const object = (after ?? before)!;
        const isConcerned = (each?: KubeObject) =>
          each && standingOf(each.metadata.name, each, settings).state !== "ignored";
        // A namespace may have lost its labels before its deletion.
        if (name !== undefined || !after || isConcerned(before) || isConcerned(after)) wake(object.metadata.name);
      },
    });
  }

  function watchOf(namespace: string | undefined, servedKinds: ReturnType<typeof kindFinder>): NamespaceWatch {
    const watchesSecrets = settings.watchSecrets === true && (namespace === undefined || listed.includes(namespace));
    return new NamespaceWatch({ api, settings, servedKinds, namespace, watchesSecrets, onChange: wake });
  }

  async function run(namespace: string, team: Team): Promise<void> {
    Object.assign(team, { isRunning: true, dueMs: Infinity });
    let pauseMs = RETRY_MS;
    const name = `the namespace ${namespace}`;
    await attempt(context, {
      name,
      async pass() {
        const { object, watch } = await source(namespace);
        const standing = standingOf(namespace, object, settings);
        const problems = await resourcePass(context, { namespace, standing, watch, memory: team });
        const isOver = standing.state !== "served" && problems.length === 0 && mayWatch;
        pauseMs = isOver ? Infinity : 1000 * settings.resyncSeconds;
        if (isOver) watch?.forget(namespace);
        if (standing.state === "deleted") monitor.resources.delete(namespace);
        if (problems.length > 0) throw new Error(problems.join("; "));
      },
    });
    Object.assign(team, { isRunning: false, dueMs: Math.min(team.dueMs, performance.now() + pauseMs) });
    if (team.dueMs < Infinity) return;
    teams.delete(namespace);
    monitor.forgetLoop(name);
  }

  function startDue(): void {
    const waiting = [...teams].filter(([, { isRunning }]) => !isRunning);
    const due = waiting.filter(([, { dueMs }]) => dueMs <= performance.now()).sort(([, a], [, b]) => a.dueMs - b.dueMs);
    for (const [name, team] of due.slice(0, PASSES_MAX - (teams.size - waiting.length))) void run(name, team);
  }
  setInterval(startDue, TICK_MS);

  /** Only the ownership records show a selected namespace that was deleted while no operator ran. */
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

type Source = (name: string) => Promise<{ object: KubeObject | undefined; watch: NamespaceWatch | undefined }>;
