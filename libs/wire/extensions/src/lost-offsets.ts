/** An item of the topic key `moldau.accept.lost.offsets`. */
export interface LostOffsets {
  partition: number;
  from: number;
  /** The end of the range, which is exclusive. */
  to: number;
}

/** Parses a list of `PARTITION:FIRST-LAST`; undefined if it is malformed. */
export function readLostOffsets(value: string): LostOffsets[] | undefined {
  if (value.trim() === "") return [];
  const ranges = value.split(",").map((item) => {
    const match = /^(\d+):(\d+)-(\d+)$/.exec(item.trim());
    return { partition: Number(match?.[1]), from: Number(match?.[2]), to: Number(match?.[3]) + 1 };
  });
  return ranges.every(({ from, to }) => from < to) ? ranges : undefined;
}
