import { type Disk, ResilientDisk } from "@moldau/disk";
import type { RoleContext } from "@moldau/host";
import { repeatAligned, type Repetition } from "@moldau/timers";

const CHECK_MS = 2_000;

export interface MetadataDisk {
  readonly disk: Disk;
  /** Starts to maintain the reserve. Call this when the directory is locked. */
  start(): void;
  /** Writes that wait for space fail from now on. */
  stop(): Promise<void>;
}

/**
 * The disk of the metadata log. It may use the whole reserve, because deleting a topic or lowering its retention frees space. If no
 * space is left at all, a controller that has other voters and no broker in its process fails, so that another one takes over.
 * Any other controller waits for space, because its exit would also stop reads from its cluster or its broker.
 */
export function metadataDisk(
  context: RoleContext<"controller">,
  directory: string,
  hasOtherVoters: boolean,
): MetadataDisk {
  const { config, telemetry } = context;
  const disk = new ResilientDisk(context.disk, {
    directories: [directory],
    user: "metadata",
    reserveBytes: config.number("moldau.disk.reserve.bytes"),
    onChange({ isFull, usableBytes, reserveBytes }) {
      const facts = { directory, usableBytes, reserveBytes };
      if (isFull) telemetry.log.warn(facts, "the disk of the metadata log is full; free some space on it");
      else telemetry.log.info(facts, "the disk of the metadata log has space again");
    },
  });
  if (hasOtherVoters && !config.list("process.roles").includes("broker")) disk.stopWaitingForSpace();
  const reserve = disk.reserveOf(directory)!;
  let timer: Repetition | undefined;
  let checking: Promise<void> | undefined;
  return {
    disk,
    start() {
      const check = () => void (checking ??= reserve.check().finally(() => (checking = undefined)));
      timer = repeatAligned(CHECK_MS, check);
    },
    async stop() {
      timer?.stop();
      disk.stopWaitingForSpace();
      await checking;
    },
  };
}
