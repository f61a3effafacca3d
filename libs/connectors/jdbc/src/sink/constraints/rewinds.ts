/**
 * Detects when a *rewind* (a user's change of the sink's offsets) may undo a cascade of a foreign key. The sink then writes
 * events again, which restores rows that cascades have deleted or changed since. The repeated cascade corrects its direct
 * children, but cannot reach grandchildren through a child that is already gone. Repeating the whole history is safe, because
 * that restores the child too. All times are `ts_ms` of events, the time at which the source connector made them.
 */
import type { Change } from "../changes";
import type { Cascade } from "./foreign-keys";
import { noProgress, type Progress } from "./repeats";

/** Records when a cascade has last reached each table, and when it did so indirectly, through another row. */
export function noteCascade(progress: Progress, { event }: Change, { edit, keys }: Cascade): void {
  const lastMs = Number(event!.ts_ms);
  const deleting = keys.filter(({ onDelete }) => onDelete === "CASCADE");
  for (const { table, parent } of keys) {
    const isIndirect = parent !== edit.table || deleting.some((key) => key.table === parent);
    const earlier = progress.reached?.[table];
    const times = {
      lastMs: Math.max(lastMs, earlier?.lastMs ?? 0),
      indirectMs: Math.max(isIndirect ? lastMs : 0, earlier?.indirectMs ?? 0),
    };
    progress.reached = { ...progress.reached, [table]: times };
  }
}

/** The progress with which every event is written again. */
export function rewind({ offset, madeMs, reached, rewound }: Progress, { isOfAll }: { isOfAll: boolean }): Progress {
  const end = rewound && rewound.madeMs >= madeMs ? rewound : { offset, madeMs };
  return { ...noProgress(), reached, rewound: { offset: end.offset, madeMs: end.madeMs, isOfAll } };
}

/**
 * Whether writing the change again may undo a cascade. Call it for each change that is written. `others` is the progress of the
 * other partitions.
 */
export function mayUndoCascade(own: Progress, change: Change, others: () => readonly Progress[]): boolean {
  const { rewound } = own;
  const here = { offset: change.position.offset, madeMs: Number(change.event?.ts_ms) };
  if (!rewound || !change.event || here.offset > rewound.offset || here.madeMs > rewound.madeMs) return false;
  const start = (rewound.start ??= here);
  if (change.kind !== "write" || (rewound.isOfAll && start.offset === 0)) return false;
  const times = [
    own.reached?.[change.table]?.indirectMs,
    ...others().map(({ reached }) => reached?.[change.table]?.lastMs),
  ];
  return times.some((timeMs = 0) => timeMs >= start.madeMs);
}
