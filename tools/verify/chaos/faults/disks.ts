// Gives each broker and controller its own file system: an ext4 in a file, mounted through a loop device. It can be filled
// completely, and it can lose power, and with it everything that was not forced to disk.
import { randomUUID } from "node:crypto";
import { closeSync, openSync, rmSync, mkdirSync, truncateSync, writeSync } from "node:fs";
import { join } from "node:path";
import { has, ioctlProgram, isRoot, sh } from "../cluster/machine";
import type { RunSlot } from "../cluster/slot";

const diskBytes = 400 * 1024 * 1024;
/** FS_IOC_SHUTDOWN, and FS_SHUTDOWN_FLAGS_NOLOGFLUSH: shuts down at once, without writing the journal. */
const shutdownRequest = 0x8004587d;
const noLogFlush = 2;

/** Why loop-mounted file systems are not available; undefined if they are. */
export async function disksRefused(directory: string): Promise<string | undefined> {
  if (!isRoot()) return "mounting needs root";
  for (const command of ["mkfs.ext4", "mount", "umount", "losetup"]) {
    if (!has(command)) return `there is no ${command}`;
  }
  const image = join(directory, "probe.img");
  const path = join(directory, "probe");
  try {
    mkdirSync(path, { recursive: true });
    closeSync(openSync(image, "w"));
    truncateSync(image, 16 * 1024 * 1024);
    await sh("mkfs.ext4", "-q", "-F", image);
    await sh("mount", "-o", "loop", image, path);
    return undefined;
  } catch (error) {
    return `loop-mounted file systems do not work here: ${(error as Error).message.split("\n")[0]}`;
  } finally {
    await sh("umount", path).catch(() => undefined);
    rmSync(image, { force: true });
    rmSync(path, { recursive: true, force: true });
  }
}

/** Why power cuts are not available; undefined if they are. */
export function powerCutRefused(): string | undefined {
  return ioctlProgram() === undefined ? "there is neither python3 nor perl to make the ioctl" : undefined;
}

/**
 * Creates the folder in which all disks are mounted. It is a shared mount, so that unmounts also reach copies of the mount
 * table: a process that copied it (`ip netns exec` does) would otherwise keep a file system busy after its power cut.
 */
export async function createDiskFolder(slot: RunSlot, directory: string): Promise<void> {
  mkdirSync(directory, { recursive: true });
  slot.noteMount(directory);
  await sh("mount", "--bind", directory, directory);
  await sh("mount", "--make-shared", directory);
}

/** The file system of one process. */
export class LoopDisk {
  private readonly image: string;
  private readonly path: string;
  private bootId = randomUUID();

  constructor(
    private readonly slot: RunSlot,
    directory: string,
    readonly name: string,
  ) {
    this.image = join(directory, `${name}.img`);
    this.path = join(directory, name);
  }

  async create(): Promise<void> {
    mkdirSync(this.path, { recursive: true });
    closeSync(openSync(this.image, "w"));
    truncateSync(this.image, diskBytes);
    // No reserved blocks, so that a full disk is also full for root; a small journal, because the disk is small.
    await sh("mkfs.ext4", "-q", "-F", "-m", "0", "-J", "size=8", this.image);
    this.slot.noteMount(this.path);
    await this.mount();
    mkdirSync(this.dataPath);
    closeSync(openSync(this.probe, "w"));
    await sh("sync", "-f", this.path);
  }

  /** Makes the process believe that it has a machine of its own, which boots again after a power cut. */
  get environment(): Record<string, string> {
    const preload = `--require ${JSON.stringify(join(__dirname, "own-machine.cjs"))}`;
    return { CHAOS_BOOT_ID: this.bootId, NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} ${preload}` };
  }

  /** The process's data; the file that fills the disk lies beside it. */
  get dataPath(): string {
    return join(this.path, "data");
  }

  async mount(): Promise<void> {
    await sh("mount", "-o", "loop,noatime", this.image, this.path);
  }

  /** Loses everything that was not forced to disk; every call fails from now on. */
  async cutPower(): Promise<void> {
    const [program, script] =
      ioctlProgram() === "python3"
        ? ([
            "python3",
            `import fcntl,os,struct,sys
fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), ${shutdownRequest}, struct.pack("I", ${noLogFlush}))`,
          ] as const)
        : ([
            "perl",
            `use Fcntl; sysopen(my $f, $ARGV[0], O_RDONLY) or die $!;
my $flags = pack("I", ${noLogFlush}); ioctl($f, ${shutdownRequest}, $flags) or die $!`,
          ] as const);
    await sh(program, program === "python3" ? "-c" : "-e", script, this.path);
  }

  /** Mounts the disk again with what was forced to it. The process has to have ended. */
  async restorePower(): Promise<void> {
    this.bootId = randomUUID();
    await sh("umount", this.path);
    await this.mount();
    try {
      // A file system that is still shut down lists its directories, but opens no file.
      closeSync(openSync(this.probe, "r"));
    } catch (error) {
      // A problem of the machine, which must not be reported as a violation.
      throw new Error(`${this.path}: another process keeps the file system busy, so that it cannot be mounted again`, {
        cause: error,
      });
    }
  }

  /** Uses up every free byte. */
  fill(): void {
    const chunk = Buffer.alloc(1024 * 1024);
    const file = openSync(this.filler, "a");
    try {
      for (let size = chunk.length; size >= 512;) {
        try {
          if (writeSync(file, chunk, 0, size) < size) size = Math.floor(size / 2);
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
          size = Math.floor(size / 2);
        }
      }
    } finally {
      closeSync(file);
    }
  }

  free(): void {
    rmSync(this.filler, { force: true });
  }

  private get probe(): string {
    return `${this.path}/probe`;
  }

  private get filler(): string {
    return `${this.path}/filler`;
  }
}
