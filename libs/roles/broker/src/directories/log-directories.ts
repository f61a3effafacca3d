// Opens a broker's log directories at its start, and finds out whether they may have lost records since its last run. An
// incarnation is one run of the broker's process.
import { basename, join } from "node:path";
import type { Uuid } from "@moldau/base";
import { findInBatch, rewrite, withUnpacked } from "@moldau/compression";
import type { LostLogs } from "@moldau/contracts";
import { type Disk, readText } from "@moldau/disk";
import { hasCopiedDisks, type RoleContext } from "@moldau/host";
import {
  defaultLogConfig,
  LogStore,
  readCleanShutdown,
  readMetaProperties,
  readOffsets,
  RECOVERY_POINT_FILE,
  type StoreEvent,
} from "@moldau/segment-store";
import { type SurvivingIncarnations, survivingIncarnations } from "./incarnation-file";

const PROGRESS_MS = 1_000;
const withoutRetention = { ...defaultLogConfig, deleteByPolicy: false };

/** The facts that are read from the log directories before the logs are opened. */
export interface DirectoryFacts {
  /** Undefined if all directories are new. */
  clusterId: string | undefined;
  /**
   * Epoch of the last incarnation if none of its writes are lost: it was stopped, or killed while the machine kept running. -1 if a
   * directory may lack records (KIP-966).
   */
  previousNodeEpoch: number;
  /** Later incarnations that were killed before they learned their epochs, and lost nothing either. */
  previousIncarnationIds: readonly Uuid[];
  /** The logs that are missing or too short. The list is complete only once the logs are open. */
  lostLogs?: LostLogs | undefined;
  hasCopiedDirs?: boolean;
}

/** Adds the logs that the store has found shortened or empty to the losses that are already known. */
export function withLostLogs(
  facts: DirectoryFacts,
  { logs, emptied, committedEnds }: Extract<StoreEvent, { type: "logsLost" }>,
): DirectoryFacts {
  const before = facts.lostLogs ?? { shortened: [], emptied: [], committedEnds: [] };
  const empty = new Set([...before.emptied, ...emptied]);
  const shortened = [...new Set([...before.shortened, ...logs])].filter((name) => !empty.has(name));
  const ends = new Map([...committedEnds, ...before.committedEnds].map((each) => [each.log, each]));
  return Object.assign({}, facts, { lostLogs: { shortened, emptied: [...empty], committedEnds: [...ends.values()] } });
}

/** Returns the directories in `log.dirs`, or `log.dir` if that list is empty. */
export function logDirectories({ config }: Pick<RoleContext, "config">): string[] {
  const several = config.list("log.dirs");
  return several.length > 0 ? several : [config.text("log.dir")];
}

/**
 * Reads the cluster id, and the evidence of each directory about earlier incarnations. An incarnation counts as complete
 * only if all directories agree on it. Unreadable directories are skipped here: the store reports them when it opens them.
 */
export async function inspectDirectories(disk: Disk, directories: readonly string[]): Promise<DirectoryFacts> {
  let clusterId: string | undefined;
  const found: SurvivingIncarnations[] = [];
  for (const directory of directories) {
    const read = (name: string) => readText(disk, join(directory, name)).catch(() => undefined);
    const meta = await read("meta.properties");
    clusterId ??= meta === undefined ? undefined : readMetaProperties(meta)?.clusterId;
    const marker = await read(".kafka_cleanshutdown");
    const cleanStopEpoch = marker === undefined ? undefined : readCleanShutdown(marker);
    if (cleanStopEpoch === undefined) found.push(await survivingIncarnations(disk, directory));
    // The broker stopped before it had registered.
    else if (cleanStopEpoch < 0) found.push(await survivingIncarnations(disk, directory, { isSynced: true }));
    else {
      // Without this checkpoint, a removed or shortened log would go unnoticed.
      const canVerify = readOffsets((await read(RECOVERY_POINT_FILE)) ?? "") !== undefined;
      found.push({ brokerEpoch: canVerify ? cleanStopEpoch : -1, incarnationIds: [] });
    }
  }
  const epoch = found[0]?.brokerEpoch ?? -1;
  const previousNodeEpoch = found.every(({ brokerEpoch }) => brokerEpoch === epoch) ? epoch : -1;
  const isEverywhere = (id: Uuid) => found.every(({ incarnationIds }) => incarnationIds.includes(id));
  return {
    clusterId,
    previousNodeEpoch,
    previousIncarnationIds: found[0]?.incarnationIds.filter(isEverywhere) ?? [],
    lostLogs: found.find(({ lostLogs }) => lostLogs)?.lostLogs,
    hasCopiedDirs: await hasCopiedDisks({ disk, role: "broker", directories }),
  };
}

/** Opens all logs, and logs the progress once a second. */
export function openStore(
  context: RoleContext<"broker">,
  directories: readonly string[],
  clusterId: string,
  onEvent: (event: StoreEvent) => void,
): Promise<LogStore> {
  const { config, clock, random, disk, nodeId, telemetry } = context;
  let lastProgressMs = clock.monotonicMs();
  let loaded = 0;
  let total = 0;
  const logProgress = (facts: object, isLast: boolean): void => {
    if (clock.monotonicMs() - lastProgressMs < PROGRESS_MS && !isLast) return;
    lastProgressMs = clock.monotonicMs();
    telemetry.log.info({ loaded, total, ...facts }, "loading logs");
  };
  return LogStore.open({
    directories,
    clusterId,
    nodeId,
    clock,
    random,
    disk,
    reserveBytes: config.number("moldau.disk.reserve.bytes"),
    // Nothing expires before the metadata have supplied the topic's own retention.
    configOf: () => withoutRetention,
    batches: { findInBatch, withUnpacked, rewrite },
    parallelLoads: config.number("num.recovery.threads.per.data.dir") * directories.length,
    onEvent: (event) => {
      if (event.type === "logsFound") total = event.total;
      if (event.type === "logLoaded") {
        loaded = event.loaded;
        return logProgress({ elapsedMs: Math.round(event.elapsedMs) }, loaded === total && total > 0);
      }
      if (event.type === "recovering") {
        const { path, checkedBytes, sizeBytes } = event;
        return logProgress({ recovering: path, checkedBytes, sizeBytes }, false);
      }
      if (event.type !== "logsFound") logEvent(context, event);
      onEvent(event);
    },
  });
}

function logEvent({ telemetry: { log } }: RoleContext<"broker">, event: StoreEvent): void {
  const { type, ...facts } = event;
  switch (event.type) {
    case "directoryOffline":
      log.error(
        { directory: event.directory, err: event.error },
        "a log directory is offline, and so are the partitions in it",
      );
      break;
    case "sideFileDamaged":
      log.warn(facts, "a file is missing or corrupt; the broker rebuilds it");
      break;
    case "keptBehindGap":
      log.warn(facts, "unconfirmed records that follow a lost write were set aside");
      break;
    case "logsLost":
      log.error(
        { directory: event.directory, count: event.logs.length, first: event.logs.slice(0, 20) },
        "logs are missing or shorter than their checkpoints; other replicas lead these partitions if there are any, and this broker copies their records",
      );
      break;
    case "logDamaged":
      log.error(facts, "a segment is corrupt, shortened or missing; the broker repairs it from another replica");
      break;
    case "directoryFull":
      log.error(facts, "a log directory is full; it rejects writes until space is freed, and still serves reads");
      break;
    case "directoryWritable":
      log.info(facts, "a log directory has space again and accepts writes");
      break;
    case "segmentRecovered":
      if (event.truncatedBytes > 0) log.warn(facts, "a segment was truncated after its last intact batch");
      else log.debug(facts, "a segment was checked");
      break;
    case "directoryIgnored":
      // `moldau server --processes` keeps the machine's other nodes there.
      log[basename(event.path) === "nodes" ? "debug" : "warn"](facts, type);
      break;
    case "deletionFailed":
    case "segmentsDropped":
      log.warn(facts, type);
      break;
    case "indexRebuilt":
    case "segmentsExpired":
      log.info(facts, type);
      break;
    default:
      log.debug(facts, type);
  }
}
