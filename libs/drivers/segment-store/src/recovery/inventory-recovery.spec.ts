import { formatInventory, NO_INVENTORY, NoSpaceForInventory, writeInventory } from "../damage/inventory-file";
import { Segment } from "../segment/segment";
import { newDisk } from "../testing/harness";
import { updateInventory } from "./inventory-recovery";

// A remaining `firstOffset` could make a later removal of that segment look like a loss.
it("deletes an inventory with an outdated first offset if the disk is too full to replace it", async () => {
  const disk = newDisk();
  await disk.makeDirectory("/log");
  const stored = { ...NO_INVENTORY, firstOffset: 0, purgedOffset: 3 };
  await writeInventory(disk, "/log", { text: formatInventory(stored), isOutdated: false });
  expect(await disk.list("/log")).toHaveLength(2);
  jest.spyOn(disk, "open").mockRejectedValue(new NoSpaceForInventory());
  const segments = [Segment.fresh("/log", 0, { nowMs: 0, jitterMs: 0 })];
  await updateInventory(disk, stored, { segments, recoveryPoint: 0, unindexed: undefined });
  expect(await disk.list("/log")).toEqual([]);
});
