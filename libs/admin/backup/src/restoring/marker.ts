// A restore keeps its state in a topic of the cluster, called the marker. It therefore needs no permission to write to the store,
// can resume from another machine,
// and shows in every list of topics until it is complete.
//
//   no marker      the restore has not begun, and none of its topics may exist
//   empty marker   topics are being filled; each partition's end offset shows the progress
//   one record     all records are verified; topics are getting their configurations, and retention and compaction may have begun
import { sha256 } from "../format/record-files";
import type { Snapshot } from "../format/snapshot";

const PREFIX = "moldau-restore-unfinished-";

export function isMarker(topic: string): boolean {
  return topic.startsWith(PREFIX);
}

/** Returns the name of the marker topic, which identifies the snapshot and its selected topics. */
export function markerOf({ number, clusterId, time, topics }: Snapshot): string {
  return `${PREFIX}${number}-${sha256(JSON.stringify([clusterId, time, topics.map(({ name }) => name)])).slice(0, 12)}`;
}
