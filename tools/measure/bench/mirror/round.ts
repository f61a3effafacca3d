import { setTimeout as delay } from "node:timers/promises";
import { createProtocolClient } from "@moldau/client";
import { calls } from "../../../../libs/services/mirror-agent/src/calls";
import { cpuOf, memoryOf } from "../figures/meter";
import { withPages } from "../figures/pages";
import { compilerSeconds } from "../figures/process";
import type { Outcome } from "../workloads/step";
import type { Copier, Job } from "./copiers";

const POLL_MS = 25;
const STALL_MS = 60_000;

export interface Backlog extends Job {
  readonly records: number;
  /** As the source stores them. */
  readonly bytes: number;
  readonly batchBytes: number;
}

/** Copies the backlog once. The measurement lasts from the last poll that finds no record at the target to the one that finds all. */
export function copyOnce(copier: Copier, backlog: Backlog): Promise<Outcome> {
  return withPages(copier.dir, backlog, async () => {
    const client = createProtocolClient({ bootstrap: [copier.bootstrap] });
    const copy = await copier.begin(backlog);
    const partitions = Array.from({ length: backlog.topic.partitions }, (_, i) => ({
      partitionIndex: i,
      timestamp: -1,
    }));
    const request = { replicaId: -1, topics: [{ name: copy.topic, partitions }] };
    const sample = () => ({
      atMs: performance.now(),
      cpuSeconds: cpuOf(copier),
      compilerSeconds: copier.processes().reduce((sum, { pid }) => sum + compilerSeconds(pid), 0),
    });
    try {
      let first = sample();
      let progress = { records: 0, atMs: first.atMs };
      while (progress.records < backlog.records) {
        await delay(POLL_MS);
        const before = progress.records === 0 ? sample() : first;
        const { topics } = await client.requestAny(calls.listOffsets, request);
        const records = topics[0]!.partitions.reduce((sum, { offset }) => sum + Math.max(0, offset), 0);
        if (records === 0) first = before;
        if (records > progress.records) progress = { records, atMs: performance.now() };
        if (performance.now() - progress.atMs > STALL_MS) {
          throw new Error(`${copier.name} has stalled at ${records} of ${backlog.records} records`);
        }
      }
      const last = sample();
      const cpuSeconds = last.cpuSeconds - first.cpuSeconds;
      const figures = {
        mbPerSecond: backlog.bytes / 1e3 / (last.atMs - first.atMs),
        mbPerCpuSecond: backlog.bytes / 1e6 / cpuSeconds,
        // A JVM ends idle compiler threads, whose time is then missing.
        compilerShare: Math.max(0, last.compilerSeconds - first.compilerSeconds) / cpuSeconds,
        memoryMb: memoryOf(copier),
      };
      return { figures };
    } finally {
      await client.close();
      await copy.remove();
    }
  });
}
