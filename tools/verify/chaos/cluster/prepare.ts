// Prepares a run: detects what the machine supports, bundles the programs, creates networks, disks and processes.
import { join } from "node:path";
import { createAdmin } from "@moldau/client";
import { installPython } from "../../conformance/python.mjs";
import { mutantOf } from "../../mutants/catalog";
import { mutate } from "../../mutants/mutate";
import { bundlePrograms } from "./bundle";
import type { TopicPlan } from "../clients";
import { ClockSteps } from "../faults/clocks";
import { createDiskFolder, disksRefused, LoopDisk, powerCutRefused } from "../faults/disks";
import { FailingCalls } from "../faults/failing-calls";
import { faketimeLibrary, findLibrdkafka, fiuLibraries, has } from "./machine";
import { letVotersChange } from "../faults/membership";
import { LoopbackNetwork, NamespaceNetwork, namespacesRefused, type Network } from "../faults/network";
import { Cluster, type ClusterPlan } from "./nodes";
import { type ChaosOptions, type Durability, type FaultClass, outageClasses, UsageError } from "../options";
import type { RunSlot } from "./slot";

const readyTimeoutMs = 90_000;

/** State and tools of a run. */
export interface Run {
  options: ChaosOptions;
  directory: string;
  slot: RunSlot;
  network: Network;
  disks: Map<string, LoopDisk>;
  clocks: ClockSteps | undefined;
  failingCalls: FailingCalls | undefined;
  /** The requested classes that this machine supports. */
  classes: FaultClass[];
  skipped: { name: string; why: string }[];
  /** A Python with confluent-kafka, if there is one. */
  librdkafka: { python: string; version: string } | undefined;
  /** Transactional clients and read_committed consumers take part. */
  transactions: boolean;
  cluster: Cluster;
  /** The program of a process, by its name, if it is not this checkout's. */
  otherPrograms: Map<string, string>;
  say(line: string): void;
}

/** What a run has before it prepares a cluster. */
export type RunBasics = Pick<Run, "options" | "directory" | "slot" | "say">;

/** Prepares everything; `startCluster` starts the processes. */
export async function prepare(
  options: ChaosOptions,
  directory: string,
  slot: RunSlot,
  say: (line: string) => void,
): Promise<Run> {
  const withoutFaults =
    options.failover !== undefined ||
    options.stops !== undefined ||
    options.upgradeFrom !== undefined ||
    options.clients !== undefined ||
    options.day ||
    options.streams ||
    options.hostile;
  const wanted = new Set(withoutFaults ? [] : options.faults);
  // These runs inject no network faults.
  const usesLoopback =
    options.upgradeFrom !== undefined || (wanted.size > 0 && [...wanted].every((name) => outageClasses.includes(name)));
  const noNamespaces = usesLoopback ? "this run uses loopback" : await namespacesRefused();
  const hasCertificates = options.overrides.some((item) => item.startsWith("moldau.cluster.certificates="));
  const noDisks = ["disk-full", "power-cut"].some((name) => wanted.has(name as FaultClass))
    ? await disksRefused(directory)
    : "not asked for";
  const faketime = faketimeLibrary();
  const fiu = fiuLibraries();
  const refusals: Partial<Record<FaultClass, string | undefined>> = {
    partition: noNamespaces,
    "disk-full": noDisks,
    "power-cut": noDisks ?? powerCutRefused(),
    "disk-error": fiu === undefined || !has("fiu-ctrl") ? "there is no libfiu (apt-get install fiu-utils)" : undefined,
    clock: faketime === undefined ? "there is no libfaketime (apt-get install faketime)" : undefined,
  };
  const classes = [...wanted].filter((name) => refusals[name] === undefined);
  const skipped = [...wanted].flatMap((name) => {
    const why = refusals[name];
    return why === undefined ? [] : [{ name: name as string, why }];
  });
  // The conformance run uses the same environment, so .ci/run installs it only once.
  if (options.upgradeFrom !== undefined && findLibrdkafka() === undefined) installPython(say);
  const librdkafka = findLibrdkafka();
  if (
    librdkafka === undefined &&
    options.failover === undefined &&
    !options.hostile &&
    !options.day &&
    !options.streams
  ) {
    skipped.push({
      name: "clients of librdkafka",
      why: "no Python with confluent-kafka; npm run verify -- conformance installs one if there are python3 with venv and PyPI",
    });
  }
  const transactions = options.transactions && librdkafka !== undefined;
  if (options.transactions && !transactions) {
    skipped.push({ name: "txn", why: "it needs clients of librdkafka" });
  }
  for (const { name, why } of skipped) say(`SKIPPED ${name}: ${why}`);
  if (classes.length === 0 && !withoutFaults) {
    throw new UsageError("this machine supports none of the requested faults; see the lines above");
  }

  const bundles = join(directory, "programs");
  await bundleWithMutant(bundles, options.mutant);
  const network = noNamespaces === undefined ? await NamespaceNetwork.create(slot) : new LoopbackNetwork(noNamespaces);
  const clocks = classes.includes("clock") ? new ClockSteps(join(directory, "clocks"), faketime!) : undefined;
  const failingCalls = classes.includes("disk-error") ? new FailingCalls(join(directory, "fiu"), fiu!) : undefined;
  const disks = new Map<string, LoopDisk>();
  if (classes.includes("disk-full") || classes.includes("power-cut")) {
    await createDiskFolder(slot, join(directory, "disks"));
    const brokers = Array.from({ length: options.brokers }, (_, i) => `broker-${i + 1}`);
    for (const name of ["controller-201", "controller-202", "controller-203", ...brokers]) {
      const disk = new LoopDisk(slot, join(directory, "disks"), name);
      await disk.create();
      disks.set(name, disk);
    }
  }
  const otherPrograms = new Map<string, string>();
  const plan: ClusterPlan = {
    directory,
    port: options.port,
    network,
    slot,
    overrides: new Map([
      ...settingsOf(options.durability),
      ...(noNamespaces === undefined && !hasCertificates ? [["moldau.cluster.insecure", "true"] as const] : []),
      ...options.overrides.map((item): [string, string] => {
        const at = item.indexOf("=");
        return [item.slice(0, at), item.slice(at + 1)];
      }),
    ]),
    programOf: (role, name) => otherPrograms.get(name) ?? join(bundles, `${role}.cjs`),
    environmentOf: (name) => {
      const environments = [
        clocks?.environmentOf(name),
        disksFail(name) ? failingCalls?.environment() : undefined,
      ].filter((environment) => environment !== undefined);
      const preload = environments.map(({ LD_PRELOAD }) => LD_PRELOAD).join(":");
      const libraries = preload === "" ? {} : Object.assign({}, ...environments, { LD_PRELOAD: preload });
      return { ...libraries, ...disks.get(name)?.environment };
    },
    diskOf: (name) => disks.get(name),
    brokers: options.brokers,
    gateways: options.clients === undefined ? 2 : 4,
    say,
  };
  const cluster = await Cluster.create(plan);
  return {
    options,
    directory,
    slot,
    network,
    disks,
    clocks,
    failingCalls,
    classes,
    skipped,
    librdkafka,
    transactions,
    cluster,
    otherPrograms,
    say,
  };
}

function settingsOf(durability: Durability): [string, string][] {
  if (durability === "default") return [];
  return [
    ["min.insync.replicas", "2"],
    ["default.replication.factor", "3"],
    ["offsets.topic.num.partitions", "6"],
    ["transaction.state.log.num.partitions", "6"],
    ["moldau.durability", durability === "fsync" ? "fsync" : "buffer"],
  ];
}

const disksFail = (name: string) => /^(broker|controller)-/.test(name);

/** @throws UsageError for an unknown mutant, Error if no program contains its file */
async function bundleWithMutant(bundles: string, name: string | undefined): Promise<void> {
  if (name === undefined) return bundlePrograms(bundles, []);
  let mutant;
  try {
    mutant = mutantOf(name);
  } catch (error) {
    throw new UsageError(`--mutant: ${(error as Error).message}`);
  }
  let planted = false;
  await bundlePrograms(bundles, [mutate(mutant, () => (planted = true))]);
  if (!planted) throw new Error(`mutant ${name}: no program contains ${mutant.file}`);
}

/** Starts the cluster and creates the topics with these configurations. */
export async function startCluster(
  { cluster, classes, say }: Run,
  topics: readonly TopicPlan[],
  configs: Record<string, string>,
): Promise<void> {
  cluster.startAll();
  const missing = await cluster.becomeReady(readyTimeoutMs);
  if (missing.length > 0) throw new Error(`the cluster was not ready in time: ${missing.join("; ")}`);
  if (classes.includes("membership")) {
    const refused = await letVotersChange(cluster.bootstrap[0]!);
    if (refused !== undefined) say(`voters cannot change: ${refused}`);
  }
  const admin = createAdmin({ bootstrap: cluster.bootstrap, clientId: "chaos" });
  for (const { name, partitions } of topics) {
    await admin.createTopic({ name, partitions, configs });
  }
  await admin.close();
}
