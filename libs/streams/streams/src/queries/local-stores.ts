// Read access to the partitions of a store that this instance holds.
import { partitionOfKey } from "@moldau/base";
import { type StorePlan, type StoreView, taskKey } from "@moldau/topology";
import type { StoreSnapshot } from "../api/status";
import { StreamsRuntimeError } from "../errors";
import type { HostedTopology } from "../runtime/hosted-topology";

export interface StoreQueryOptions {
  /** Reads one partition. Default: all that this instance holds. */
  partition?: number | undefined;
  /** Whether the query also reads standby replicas, which may lag. Default: false. */
  includeStandbys?: boolean | undefined;
}

/** Where a key's state is. Hosts are the `applicationServer` options of the instances. */
export interface KeyQueryMetadata {
  /** -1 for a global store, which every instance has. */
  readonly partition: number;
  /** Whether this instance has the active task. */
  readonly isLocal: boolean;
  /** Undefined while the task moves, or if its instance has no `applicationServer`. */
  readonly activeHost: string | undefined;
  readonly standbyHosts: readonly string[];
}

type Kind = StoreView["kind"];
type Method = (...args: unknown[]) => unknown;

/** The methods of each kind of store that return one value, and those that return entries. */
const methods = {
  keyValue: { lookups: ["get", "getTimestamped"], scans: ["range", "reverseRange", "all", "reverseAll", "prefixScan"] },
  window: { lookups: ["get"], scans: ["fetch", "backwardFetch", "fetchAll", "all"] },
  session: { lookups: ["get"], scans: ["fetch", "findSessions", "all"] },
  versioned: { lookups: ["get"], scans: ["all"] },
} satisfies { [K in Kind]: Record<string, (keyof Extract<StoreView, { kind: K }>)[]> };

/** `subtopology` is undefined for a global store. */
export function findStore(
  { plan }: HostedTopology,
  name: string,
): { store: StorePlan; subtopology: number | undefined } {
  const all = [
    ...plan.subtopologies.flatMap(({ id, stores }) => stores.map((store) => ({ store, subtopology: id }))),
    ...plan.globalStores.map((store) => ({ store, subtopology: undefined })),
  ].filter(({ store }) => store.kind !== "internal");
  const found = all.find(({ store }) => store.name === name);
  if (found !== undefined) return found;
  const names = all.map(({ store }) => store.name).join(", ") || "none";
  throw new StreamsRuntimeError(
    "UNKNOWN_STORE",
    `${plan.applicationId} has no store named ${name}. Its stores: ${names}.`,
  );
}

/** The view stays valid through rebalances, because each call finds the current tasks. Scans return one partition after another. */
export function compositeView(
  topology: HostedTopology,
  name: string,
  kind: Kind,
  options: StoreQueryOptions,
): StoreView {
  const { store } = findStore(topology, name);
  if (store.kind !== kind)
    throw new StreamsRuntimeError("UNKNOWN_STORE", `${name} is a ${store.kind} store, not a ${kind} store.`);
  const parts = () => localViews(topology, name, options) as unknown as Record<string, Method>[];
  const view: Record<string, unknown> = { kind };
  for (const method of methods[kind].lookups) {
    view[method] = (...args: unknown[]) =>
      parts().reduce<unknown>((found, part) => found ?? part[method]!(...args), null);
  }
  for (const method of methods[kind].scans) {
    view[method] = (...args: unknown[]) => concat(parts().map((part) => part[method]!(...args) as Iterable<unknown>));
  }
  if (kind === "keyValue") {
    view.approximateNumEntries = () =>
      parts().reduce((sum, part) => sum + (part.approximateNumEntries!() as number), 0);
  }
  return view as unknown as StoreView;
}

/** Returns a view of each selected local partition. Throws if one is unavailable, so that no query gets a partial result. */
export function localViews(topology: HostedTopology, name: string, options: StoreQueryOptions): StoreView[] {
  const { subtopology } = findStore(topology, name);
  const { tasks } = assigned(topology, name);
  const { partition, includeStandbys = false } = options;
  const holders = tasks.all().filter(({ id, role }) => {
    if (subtopology === undefined) return role === "global";
    if (role === "standby" && !includeStandbys) return false;
    return partition === undefined ? id.startsWith(`${subtopology}_`) : id === `${subtopology}_${partition}`;
  });
  if (holders.length === 0 && partition !== undefined)
    throw unavailable(name, `partition ${partition} is not on this instance`);
  return holders.map((task) => {
    const view = task.view(name);
    if (view === undefined) throw unavailable(name, `task ${task.id} is being restored`);
    return view;
  });
}

export function snapshotOf(topology: HostedTopology, name: string, partition: number): StoreSnapshot {
  const id = `${findStore(topology, name).subtopology}_${partition}`;
  const task = assigned(topology, name)
    .tasks.active()
    .find((each) => each.id === id);
  const snapshot = task?.snapshot(name);
  if (snapshot) return snapshot;
  throw unavailable(name, task ? `task ${id} is being restored` : `partition ${partition} is not on this instance`);
}

export function locateKey(
  topology: HostedTopology,
  name: string,
  key: unknown,
  partitioner?: (partitionCount: number) => number,
): KeyQueryMetadata {
  const { count, locate } = partitionsOf(topology, name);
  return locate(partitioner?.(count) ?? partitionOfKey(findStore(topology, name).store.encodeKey(key)!, count));
}

export function locatePartitions(topology: HostedTopology, name: string): KeyQueryMetadata[] {
  const { count, locate } = partitionsOf(topology, name);
  return Array.from({ length: count }, (_, partition) => locate(partition));
}

function partitionsOf(
  topology: HostedTopology,
  name: string,
): { count: number; locate(partition: number): KeyQueryMetadata } {
  const { subtopology } = findStore(topology, name);
  const { tasks, assignment } = assigned(topology, name);
  if (subtopology === undefined) {
    return { count: 1, locate: () => ({ partition: -1, isLocal: true, activeHost: undefined, standbyHosts: [] }) };
  }
  const locate = (partition: number): KeyQueryMetadata => {
    const taskId = `${subtopology}_${partition}`;
    const task = taskKey(topology.plan.applicationId, taskId);
    return {
      partition,
      isLocal: tasks.get(taskId)?.role === "active",
      activeHost: assignment.hosts.find(({ active }) => active.includes(task))?.endpoint,
      standbyHosts: assignment.hosts.filter(({ standby }) => standby.includes(task)).map(({ endpoint }) => endpoint),
    };
  };
  return { count: tasks.outline.subtopologies.find(({ id }) => id === subtopology)!.tasks, locate };
}

function assigned({ tasks, assignment, isLive, state }: HostedTopology, name: string) {
  if (tasks === undefined || assignment === undefined || !isLive)
    throw unavailable(name, `the application is ${state}`);
  return { tasks, assignment };
}

function unavailable(name: string, why: string): StreamsRuntimeError {
  return new StreamsRuntimeError("STORE_UNAVAILABLE", `Store ${name} cannot be queried: ${why}.`);
}

function* concat<T>(parts: readonly Iterable<T>[]): Iterable<T> {
  for (const part of parts) yield* part;
}
