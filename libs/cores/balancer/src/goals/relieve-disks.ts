import type { Steps } from "@moldau/base";
import { obstacle } from "@moldau/problems";
import { best } from "../choose";
import type { DirectoryState } from "../cluster";
import { percent, USAGE_HIGH, USAGE_TARGET, usageOf } from "../disks";
import type { Broker, Layout, Slot } from "../layout";

/**
 * A replica that is smaller than this share of its disk stays. Otherwise a disk that other files have filled would lose all its
 * replicas for nothing.
 */
const SHARE_MIN = 1e-5;

/** Moves replicas off disks that are too full, the fullest disk first. */
export function* relieveDisks(layout: Layout): Steps<void> {
  const full = layout.targets
    .flatMap((broker) => (broker.state.directories ?? []).map((directory) => ({ broker, directory })))
    .filter(({ directory }) => usageOf(directory) > USAGE_HIGH)
    .sort((a, b) => usageOf(b.directory) - usageOf(a.directory));
  for (const { broker, directory } of full) yield* relieve(layout, broker, directory);
}

/**
 * Moves replicas off one directory until it reaches `USAGE_TARGET`. Another disk of the same broker is preferred to another
 * broker. It stops at a limit of concurrent moves, and a later plan continues.
 */
function* relieve(layout: Layout, from: Broker, directory: DirectoryState): Steps<void> {
  const { disks } = layout;
  const reason = `${directory.path} of broker ${from.id} is ${percent(usageOf(directory))} full`;
  const purpose = { goal: "disk", reason } as const;
  const otherDisks = from.state.directories!.filter(({ volume }) => volume !== directory.volume);
  for (const slot of yield* candidatesOn(layout, from, directory)) {
    yield;
    if (disks.finalUsage(directory) <= USAGE_TARGET || layout.isFull("disk")) return;
    const local = slot.state.hasFailedLocally ? undefined : disks.emptiest(otherDisks, slot.bytes);
    if (local !== undefined && disks.peakUsage(local, slot.bytes) <= USAGE_TARGET) {
      if (layout.isBusy(from, "disk")) return;
      layout.moveLocally(
        slot,
        { nodeId: from.id, path: local.path },
        { goal: "disk", reason: `${reason}, and ${local.path} has space` },
      );
      continue;
    }
    const to = yield* best(layout.targets, (to) => {
      const usage = layout.usageWith(slot, to);
      if (!to.state.directories?.length || usage > USAGE_TARGET || !layout.allows(slot, { from, to })) return undefined;
      return [Number(layout.isBusy(to, "disk")), usage];
    });
    if (to === undefined) continue;
    if (layout.isBusy(to, "disk")) return;
    layout.replace(slot, { from, to }, purpose);
  }
  if (disks.finalUsage(directory) <= USAGE_HIGH) return;
  layout.note(obstacle("disk-unrelieved", { goal: "disk", reason }));
}

/**
 * Returns the replicas that could leave a directory. Replicas whose size is closest to the excess come first. Sizes are
 * grouped by powers of two, because a sort cannot pause.
 */
function* candidatesOn(layout: Layout, broker: Broker, directory: DirectoryState): Steps<Slot[]> {
  const excessBytes = (layout.disks.finalUsage(directory) - USAGE_TARGET) * directory.totalBytes;
  if (excessBytes <= 0) return [];
  const byDistance: Slot[][] = [];
  for (const slot of broker.slots) {
    yield;
    // A replica falls out of sync when its disk is completely full.
    if (slot.bytes < directory.totalBytes * SHARE_MIN || !layout.isMovable(slot, broker.id)) continue;
    if (layout.directoryOf(slot, broker.id) !== directory) continue;
    (byDistance[Math.round(Math.abs(Math.log2(slot.bytes / excessBytes)))] ??= []).push(slot);
  }
  return byDistance.flat();
}
