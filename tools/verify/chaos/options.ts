// Command line of `npm run verify -- chaos`.
import { parseArgs } from "node:util";
import { LAST_RELEASE } from "../releases/releases";

/** Kinds of faults, in the order of the tables. */
export const faultClasses = [
  "kill",
  "pause",
  "partition",
  "disk-full",
  "disk-error",
  "power-cut",
  "damage",
  "missing-volumes",
  "blackout",
  "clock",
  "client",
  "membership",
] as const;
/** Cannot be combined with other classes: its effect on well-behaved clients is measurable only while nothing else fails. */
const hostile = "hostile";
/** These stop all brokers and work on their files. They need no network of their own, and share a slot with no other fault. */
export const outageClasses: readonly FaultClass[] = ["damage", "missing-volumes", "blackout"];
export type FaultClass = (typeof faultClasses)[number];
/** These rely on a replica of each partition on each of three brokers. */
const ofThreeBrokers: readonly FaultClass[] = [...outageClasses, "membership"];
const brokerCounts = [1, 2, 3, 5];

/** `default` sets no key of the nodes or topics at all. `os` and `fsync` set three replicas, and moldau.durability. */
export type Durability = "default" | "os" | "fsync";

export interface ChaosOptions {
  /** How long faults are injected; healing and final reads take additional time. */
  minutes: number;
  faults: readonly FaultClass[];
  /** Run hostile clients instead of injecting faults. */
  hostile: boolean;
  seed: number;
  transactions: boolean;
  /** A share group also works through the topics of a run with faults. */
  share: boolean;
  durability: Durability;
  brokers: number;
  /** Directory for history, logs and data; undefined: a temporary one, which is kept only after a violation. */
  keep: string | undefined;
  mutant: string | undefined;
  /** Operations a second of all clients together. */
  rate: number;
  /** Number of leaders to kill; undefined: a run with a fault schedule. */
  failover: number | undefined;
  /** How often each process is stopped cleanly; undefined: no such run. */
  stops: number | undefined;
  /** Commit whose programs the cluster starts with; undefined: no upgrade. */
  upgradeFrom: string | undefined;
  /** After the upgrade, take only one broker back. */
  brief: boolean;
  /** Number of light clients while gateways come and go; undefined: no such run. */
  clients: number | undefined;
  /** Ordinary trouble for programs that use this repository's client. */
  day: boolean;
  /** An application of moldau/streams runs while its instances and the cluster fail. */
  streams: boolean;
  /** `--streams` runs against Apache Kafka. */
  apacheKafka: boolean;
  /** The application of `--streams` uses no transactions, so the verdict should fail. */
  atLeastOnce: boolean;
  how: "kill" | "vanish";
  /** Partitions of the topic of `--failover`. */
  partitions: number;
  /** First port on a machine without network namespaces. */
  port: number;
  overrides: readonly string[];
  cleanOnly: boolean;
}

/** An invalid argument; printed as one line, with exit status 2. */
export class UsageError extends Error {
  override name = "UsageError";
}

export const help = `Injects real faults into a cluster of 10 processes (3 controllers, 3 brokers, 2 coordinators, 2 gateways) while
clients in other processes use it, and checks the recorded history of these clients.

  --minutes M          how long faults are injected (default 5); healing and final reads take additional time
  --faults a,b         any of ${faultClasses.join(", ")} (default all);
                       classes that this machine does not support are reported as SKIPPED
  --faults hostile     not with other classes: runs clients that send malformed, oversized or endless requests, and measures
                       the latency of well-behaved clients and the memory of each process
  --seed S             seed of the schedule (default: from the time; it is printed)
  --rate N             operations a second of all clients together (default 100)
  --txn                also run transactional producers and read_committed consumers (librdkafka); an upgrade does
                       unless --no-txn
  --share              also run a share group, whose jobs succeed, fail and become dead letters
  --durability MODE    default (no setting at all; for even seeds), os (no syncs; for odd seeds), in which one storage node at a
                       time loses power, or fsync (several or all may lose it at once)
  --brokers N          with --durability default (default: 1, 2, 3 or 5, from the seed); ${ofThreeBrokers.join(", ")}
                       need 3
  --failover N         instead of faults: kill -9 a partition's leader N times; measure the time to the next acknowledged write
  --stops N            instead of faults: stop each process cleanly N times; measure the slowest send, poll and commit
  --upgrade            instead of faults: start the cluster from the last release, replace process after process by this
                       checkout's, finalize, take each process back, and replace it again
  --from COMMIT        with --upgrade: start from this later commit instead of ${LAST_RELEASE}
  --brief              with --upgrade: after the upgrade, only one broker goes back
  --clients N          instead of faults: N light clients, first with two gateways, then with four, then with two again
  --day                instead of faults: ordinary trouble for programs with this repository's client, for --minutes (10 is a day):
                       brokers restart and freeze, a topic grows, handlers are slow or fail, members come and go
  --streams            instead of these clients: an exactly-once application of moldau/streams adds up --rate payments a second,
                       while its instances and the cluster's processes are killed and state directories are lost
  --apache-kafka       with --streams: run against Apache Kafka (needs a JDK and Maven)
  --at-least-once      with --streams: run without transactions, which shows that the verdict can fail
  --how kill|vanish    with --failover: vanish first drops all packets of the leader, so that clients see no connection reset
  --partitions N       with --failover: partitions of the topic; measured until all are writable again (default 1)
  --mutant NAME        plant a known bug in the cluster (npm run verify -- mutants lists them)
  -o key=value         set a configuration key of every node
  --keep DIR           keep history, logs and data in DIR; by default they are kept only after a violation
  --port P             first port where network namespaces are not used (default 13000,
                       below the ports that the system gives to the clients)
  --clean              only remove namespaces, mounts and processes of runs that were killed

Exit status: 0 no violation, 1 a violation or no recovery, 2 the run could not be carried out.

Examples:
  npm run verify -- chaos --minutes 5
  npm run verify -- chaos --minutes 2 --faults kill,partition --seed 7
  npm run verify -- chaos --minutes 5 --faults power-cut --durability fsync --keep /tmp/chaos
  npm run verify -- chaos --minutes 1 --faults hostile
  npm run verify -- chaos --failover 50
  npm run verify -- chaos --failover 10 --how vanish
  npm run verify -- chaos --stops 3
  npm run verify -- chaos --clients 10000
  npm run verify -- chaos --day --minutes 10 --seed 7
  npm run verify -- chaos --streams --minutes 2 --seed 7
  npm run verify -- upgrade --from HEAD~20`;

/**
 * Parses the arguments; undefined for --help.
 * @throws UsageError with one line that says what to do
 */
export function parseOptions(args: readonly string[], nowMs: number): ChaosOptions | undefined {
  const values = parse(args);
  if (values.help) return undefined;
  for (const name of ["apache-kafka", "at-least-once"] as const) {
    if (values[name] && !values.streams) throw new UsageError(`--${name} needs --streams`);
  }
  const otherRuns = [values.failover, values.stops, values.clients, values.upgrade, values.day, values.streams];
  if (values.share && (otherRuns.some(Boolean) || values.faults === hostile)) {
    throw new UsageError("--share needs a run with scheduled faults");
  }
  const seed = values.seed === undefined ? Math.floor(nowMs / 1000) % 1_000_000 : whole("--seed", values.seed, 0);
  const isScheduled = !otherRuns.some(Boolean) && values.faults !== hostile;
  const ofSeed = isScheduled && seed % 2 === 0 ? "default" : "os";
  const durability = oneOf("--durability", values.durability ?? ofSeed, ["default", "os", "fsync"] as const);
  const named = values.faults === undefined || values.faults === hostile ? [] : parseFaults(values.faults);
  const needsThree = !isScheduled || durability !== "default" || named.some((name) => ofThreeBrokers.includes(name));
  const drawn = needsThree ? 3 : brokerCounts[Math.floor(seed / 2) % brokerCounts.length]!;
  const brokers = values.brokers === undefined ? drawn : whole("--brokers", values.brokers, 1);
  if (needsThree && brokers !== 3)
    throw new UsageError(`--brokers ${brokers} needs --durability default, and none of ${ofThreeBrokers.join(", ")}`);
  return {
    minutes: positive("--minutes", values.minutes),
    faults:
      values.faults === undefined
        ? faultClasses.filter((name) => brokers === 3 || !ofThreeBrokers.includes(name))
        : named,
    hostile: values.faults === hostile,
    seed,
    transactions: values.txn ?? values.upgrade,
    share: values.share,
    durability,
    brokers,
    keep: values.keep,
    mutant: values.mutant,
    rate: positive("--rate", values.rate),
    failover: values.failover === undefined ? undefined : whole("--failover", values.failover, 1),
    stops: values.stops === undefined ? undefined : whole("--stops", values.stops, 1),
    upgradeFrom: values.upgrade ? values.from : undefined,
    brief: values.brief,
    clients: values.clients === undefined ? undefined : whole("--clients", values.clients, 1),
    day: values.day,
    streams: values.streams,
    apacheKafka: values["apache-kafka"],
    atLeastOnce: values["at-least-once"],
    how: oneOf("--how", values.how, ["kill", "vanish"] as const),
    partitions: whole("--partitions", values.partitions, 1),
    port: whole("--port", values.port ?? "13000", 1024),
    overrides: values.option.map((item) => {
      if (item.indexOf("=") < 1) throw new UsageError(`-o ${item}: give it as key=value`);
      return item;
    }),
    cleanOnly: values.clean,
  };
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        minutes: { type: "string", default: "5" },
        faults: { type: "string" },
        seed: { type: "string" },
        rate: { type: "string", default: "100" },
        share: { type: "boolean", default: false },
        txn: { type: "boolean" },
        durability: { type: "string" },
        brokers: { type: "string" },
        failover: { type: "string" },
        stops: { type: "string" },
        upgrade: { type: "boolean", default: false },
        from: { type: "string", default: LAST_RELEASE },
        brief: { type: "boolean", default: false },
        clients: { type: "string" },
        day: { type: "boolean", default: false },
        streams: { type: "boolean", default: false },
        "apache-kafka": { type: "boolean", default: false },
        "at-least-once": { type: "boolean", default: false },
        how: { type: "string", default: "kill" },
        partitions: { type: "string", default: "1" },
        mutant: { type: "string" },
        option: { type: "string", short: "o", multiple: true, default: [] },
        keep: { type: "string" },
        port: { type: "string" },
        clean: { type: "boolean", default: false },
        help: { type: "boolean", short: "h", default: false },
      },
      strict: true,
      allowNegative: true,
    }).values;
  } catch (error) {
    throw new UsageError(`${(error as Error).message}; see npm run verify -- chaos --help`);
  }
}

function parseFaults(text: string): FaultClass[] {
  const names = text.split(",").filter((name) => name !== "");
  const unknown = names.find((name) => !(faultClasses as readonly string[]).includes(name));
  if (unknown !== undefined) {
    throw new UsageError(
      unknown === hostile
        ? `--faults ${hostile} cannot be combined with other classes`
        : `--faults: "${unknown}" is not one of ${faultClasses.join(", ")}, ${hostile}`,
    );
  }
  return faultClasses.filter((name) => names.includes(name));
}

function positive(option: string, text: string): number {
  const value = Number(text);
  if (!(value > 0) || !Number.isFinite(value)) throw new UsageError(`${option} ${text}: give a number above 0`);
  return value;
}

function whole(option: string, text: string, minimum: number): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < minimum) {
    throw new UsageError(`${option} ${text}: give a whole number from ${minimum} on`);
  }
  return value;
}

function oneOf<const T extends string>(option: string, text: string, choices: readonly T[]): T {
  const found = choices.find((choice) => choice === text);
  if (found === undefined) throw new UsageError(`${option} ${text}: give ${choices.join(" or ")}`);
  return found;
}
