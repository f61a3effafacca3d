// The metadata of a redrive's position, which is `TOPIC_ID NOTE`. The note is JSON, and either part may be missing.

/** The most letters that a note lists as sent. Any client with the group's permission can write a note, so readers apply it too. */
export const REDRIVE_SENT_MAX = 100_000;

export interface RedriveNote {
  readonly clusterId?: string;
  /** The letters after the position that were sent back alone; see `encodeOffsets`. */
  readonly sent?: string;
}

export function readRedriveNote(metadata: string): { topicId: string; note: RedriveNote } {
  const [, topicId = metadata, note = "{}"] = /^(\S*) (\{.*)$/.exec(metadata) ?? [];
  return { topicId, note: JSON.parse(note) as RedriveNote };
}

/**
 * A set of offsets as short text, because an offset's metadata has at most 4,096 characters by default. Each run of consecutive
 * offsets is its distance from the end of the previous run in base 36, followed by `+` and its length if that is more than 1.
 */
export function encodeOffsets(offsets: Iterable<number>): string {
  const runs: { start: number; end: number }[] = [];
  for (const offset of [...new Set(offsets)].sort((a, b) => a - b)) {
    const last = runs.at(-1);
    if (last?.end === offset) last.end++;
    else runs.push({ start: offset, end: offset + 1 });
  }
  const textOf = ({ start, end }: (typeof runs)[number], index: number) =>
    (start - (runs[index - 1]?.end ?? 0)).toString(36) + (end - start > 1 ? `+${(end - start).toString(36)}` : "");
  return runs.map(textOf).join();
}

export function decodeOffsets(text: string): Set<number> {
  const offsets = new Set<number>();
  let next = 0;
  for (const [, distance, length = "1"] of text.matchAll(/([\da-z]{1,10})(?:\+([\da-z]+))?/g)) {
    next += Number.parseInt(distance!, 36);
    for (let left = Math.min(Number.parseInt(length, 36), REDRIVE_SENT_MAX - offsets.size); left > 0; left--)
      offsets.add(next++);
  }
  return offsets;
}
