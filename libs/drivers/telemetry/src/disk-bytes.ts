import { readFileSync } from "node:fs";
import type { Metrics } from "./telemetry";

/** Registers the bytes that the process has read from and written to disks, below the page cache. Source: KIP-551, proc_pid_io(5). */
export function registerDiskBytes(metrics: Metrics): void {
  for (const [field, what] of Object.entries({ read_bytes: "read from", write_bytes: "written to" })) {
    metrics.gauge(
      `kafka_server_kafkaserver_linux_disk_${field}`,
      `Bytes that the process has ${what} disks.`,
      [],
      () => {
        const count = new RegExp(`^${field}: (\\d+)`, "m").exec(readAccounting())?.[1];
        return count === undefined ? [] : [[[], Number(count)]];
      },
    );
  }
}

function readAccounting(): string {
  try {
    return readFileSync("/proc/self/io", "latin1");
  } catch {
    // Not Linux, or a kernel without it.
    return "";
  }
}
