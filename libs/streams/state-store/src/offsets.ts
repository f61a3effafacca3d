/** The next changelog offset to restore, by store name and partition. */
export type ChangelogOffsets = ReadonlyMap<string, ReadonlyMap<number, number>>;

export type OffsetsJson = [store: string, partitions: [partition: number, offset: number][]][];

export function offsetsToJson(offsets: ChangelogOffsets): OffsetsJson {
  return [...offsets].map(([store, partitions]) => [store, [...partitions]]);
}

export function offsetsFromJson(json: OffsetsJson): ChangelogOffsets {
  return new Map(json.map(([store, partitions]) => [store, new Map(partitions)]));
}

/** Returns `earlier` itself if `later` changes nothing. */
export function mergeOffsets(earlier: ChangelogOffsets, later: ChangelogOffsets): ChangelogOffsets {
  let merged: Map<string, ReadonlyMap<number, number>> | undefined;
  for (const [store, partitions] of later) {
    const known = earlier.get(store);
    if ([...partitions].every(([partition, offset]) => known?.get(partition) === offset)) continue;
    merged ??= new Map(earlier);
    merged.set(store, new Map([...(known ?? []), ...partitions]));
  }
  return merged ?? earlier;
}

export function filterOffsets(offsets: ChangelogOffsets, keep: (store: string) => boolean): ChangelogOffsets {
  return new Map([...offsets].filter(([store]) => keep(store)));
}
