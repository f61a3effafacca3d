// The last report of each process of the HTTP services. A process reports to any one gateway, and gateways adopt each
// other's reports whenever they examine the cluster.
import { extensionCalls, type ServiceReport } from "@moldau/extensions";
import type { ServiceSighting } from "@moldau/host";
import { SILENT_MS } from "@moldau/health";

const TOTAL_BYTES_MAX = 8 * extensionCalls.serviceReport.bytesMax;
const INSTANCES_MAX = 1_000;
const KEEP_MS = 24 * 3_600_000;

interface Entry {
  readonly report: ServiceReport;
  /** When the report was received, on the monotonic clock. */
  readonly atMs: number;
  /** When this process was first heard of. */
  readonly sinceMs: number;
  readonly bytes: number;
}

export class ServiceReports {
  private readonly entries = new Map<string, Entry>();
  private bytes = 0;

  /** Returns false if the running processes leave no room for it. */
  receive(report: ServiceReport, nowMs: number): boolean {
    const known = this.entries.get(keyOf(report));
    return this.store(report, { atMs: nowMs, sinceMs: known?.sinceMs ?? nowMs, nowMs });
  }

  /**
   * Merges the reports that other gateways have, where they are newer. Their ages count back from `askedMs`, the time before
   * they were requested, so that passing a report between gateways never makes it younger.
   */
  adopt(sightings: readonly ServiceSighting[], askedMs: number): void {
    for (const { report, ageMs, knownMs } of sightings) {
      const known = this.entries.get(keyOf(report));
      const atMs = askedMs - ageMs;
      const sinceMs = known?.sinceMs ?? askedMs - knownMs;
      if (atMs > (known?.atMs ?? -Infinity)) this.store(report, { atMs, sinceMs, nowMs: askedMs });
    }
  }

  sightings(nowMs: number): ServiceSighting[] {
    for (const [key, { atMs }] of this.entries) if (nowMs - atMs > KEEP_MS) this.remove(key);
    return [...this.entries.values()].map(({ report, atMs, sinceMs }) => ({
      report,
      ageMs: nowMs - atMs,
      knownMs: nowMs - sinceMs,
    }));
  }

  /**
   * Replaces the report of a process. If the limits are reached, it removes the reports of silent processes, and returns
   * false if that is not enough.
   */
  private store(
    report: ServiceReport,
    { atMs, sinceMs, nowMs }: Record<"atMs" | "sinceMs" | "nowMs", number>,
  ): boolean {
    const bytes = JSON.stringify(report).length;
    const fits = () => this.entries.size < INSTANCES_MAX && this.bytes + bytes <= TOTAL_BYTES_MAX;
    this.remove(keyOf(report));
    for (const [key, entry] of this.entries) {
      if (fits()) break;
      if (nowMs - entry.atMs > SILENT_MS) this.remove(key);
    }
    if (!fits()) return false;
    this.entries.set(keyOf(report), { report, atMs, sinceMs, bytes });
    this.bytes += bytes;
    return true;
  }

  private remove(key: string): void {
    this.bytes -= this.entries.get(key)?.bytes ?? 0;
    this.entries.delete(key);
  }
}

function keyOf({ kind, groupId, instance }: ServiceReport): string {
  return JSON.stringify([kind, groupId, instance]);
}
