import type { NodeId } from "@moldau/base";
import { isInternalTopic } from "@moldau/metadata";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { type Rebuild, rebuildsText, type Workload } from "@moldau/workloads";
import { decodeDocument, encodeDocument } from "../documents";
import { nameOf } from "../owner";
import type { CutOffset } from "./group-corrections";

export interface PartitionReport {
  readonly topic: string;
  readonly partition: number;
  /** tiered: the records stay in the bucket. copy: the leader downloads them. none: the partition begins empty. */
  readonly source: "tiered" | "copy" | "none" | "damaged";
  /** Which object is missing or corrupt. A damaged partition is unavailable, and a tiered one lacks only those records. */
  readonly problem?: string;
  readonly startOffset: number;
  /** The offset after the last restored record. */
  readonly endOffset: number;
  /** The highest timestamp; -1 if there is none. */
  readonly lastTimestampMs: number;
  /** The transactions whose markers were not uploaded. The leader appends the markers, at `endOffset` and after it. */
  readonly committedTransactions: number;
  readonly abortedTransactions: number;
}

/** What a restore has brought back, or would bring back. */
export interface RestoreReport {
  readonly formerClusterId: string;
  readonly stateUploadedMs: number;
  /** Absent in a preview. */
  readonly restored?: {
    readonly clusterId: string;
    readonly generation: number;
    readonly atMs: number;
    readonly isReadOnly?: boolean;
  };
  /** The brokers that have replicas. */
  readonly brokers: readonly NodeId[];
  readonly topics: number;
  /** The groups that have committed offsets or share-group state. */
  readonly groups: number;
  readonly users: number;
  readonly acls: number;
  readonly partitions: readonly PartitionReport[];
  readonly cutOffsets: readonly CutOffset[];
  readonly notes: readonly string[];
  readonly workloads: readonly Workload[];
  readonly rebuilds: readonly Rebuild[];
}

export function reportKeyOf(generation: number): string {
  return `cluster/restores/${generation}.json`;
}

export async function readReport(
  store: ObjectStore,
  { generation, signal }: CallOptions & { generation: number },
): Promise<RestoreReport | undefined> {
  const key = reportKeyOf(generation);
  const bytes = await store.get(key, { signal });
  if (bytes === undefined) return undefined;
  const report = decodeDocument<RestoreReport>(nameOf(store, key), bytes, { formerClusterId: "string" });
  // The reports that earlier releases stored may lack either list.
  return { ...report, workloads: report.workloads ?? [], rebuilds: report.rebuilds ?? [] };
}

/** Keeps the cut offsets of an earlier attempt in this generation, because a repetition finds nothing left to cut. */
export async function saveReport(
  store: ObjectStore,
  report: RestoreReport,
  { generation, signal }: CallOptions & { generation: number },
): Promise<void> {
  const { cutOffsets } = (await readReport(store, { generation, signal })) ?? report;
  await store.put(reportKeyOf(generation), encodeDocument({ ...report, cutOffsets }), { signal });
}

/** Coordinators' topics are summarized by the cut offsets, so the text omits their partitions. */
export function reportText(report: RestoreReport): string {
  const { restored, cutOffsets } = report;
  const partitions = report.partitions.filter(({ topic }) => !isInternalTopic(topic));
  const committed = partitions.reduce((sum, each) => sum + each.committedTransactions, 0);
  const aborted = partitions.reduce((sum, each) => sum + each.abortedTransactions, 0);
  const summary = [
    restored
      ? ["Restored", `${timeText(restored.atMs)}, as cluster ${restored.clusterId} (generation ${restored.generation})`]
      : ["Preview", "nothing was changed"],
    ...(restored?.isReadOnly ? [["Read-only", "this cluster changes nothing in the bucket"]] : []),
    ["Former cluster", report.formerClusterId],
    ["Metadata uploaded", timeText(report.stateUploadedMs)],
    ["Brokers", report.brokers.join(", ") || "none"],
    ["Topics", report.topics],
    ["Groups", report.groups],
    ["Users", report.users],
    ["ACLs", report.acls],
    ["Markers added", `${committed} commit, ${aborted} abort`],
    ["Group offsets cut", cutOffsets.length],
    ...report.notes.map((note) => ["Note", note]),
  ];
  const ends = partitions.map((each) => [
    each.topic,
    each.partition,
    each.source,
    each.startOffset,
    each.endOffset,
    each.lastTimestampMs < 0 ? "-" : timeText(each.lastTimestampMs),
  ]);
  const cuts = cutOffsets.map(({ group, topic, partition, from, to }) => [group, topic, partition, from, to]);
  const tables = [
    summary,
    ...(ends.length > 0
      ? [[["TOPIC", "PARTITION", "SOURCE", "FIRST OFFSET", "END OFFSET", "LAST RECORD"], ...ends]]
      : []),
    ...(cuts.length > 0 ? [[["GROUP", "TOPIC", "PARTITION", "COMMITTED", "CUT TO"], ...cuts]] : []),
  ];
  return `${tables.map(columns).join("\n\n")}\n${rebuildsText(report.rebuilds)}`;
}

/** Producers choose timestamps, and a date cannot represent all of them. */
function timeText(ms: number): string {
  return new Date(ms).toJSON()?.replace(/\.\d+Z$/, "Z") ?? String(ms);
}

function columns(rows: readonly (readonly (string | number)[])[]): string {
  // Clients choose group ids, which may contain a terminal's control characters.
  const cells = rows.map((row) => row.map((cell) => String(cell).replace(/\p{Cc}/gu, "?")));
  const widths = cells[0]!.map((_, column) => cells.reduce((widest, row) => Math.max(widest, row[column]!.length), 0));
  return cells
    .map((row) =>
      row
        .map((cell, column) => cell.padEnd(widths[column]!))
        .join("  ")
        .trimEnd(),
    )
    .join("\n");
}
