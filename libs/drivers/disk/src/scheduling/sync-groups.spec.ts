import { SyncGroups } from "./sync-groups";

it.each([
  { syncs: 1_000, dirtyPages: 1_000, writeBacks: 1 },
  { syncs: 8, dirtyPages: 8, writeBacks: 0 },
  { syncs: 100, dirtyPages: 1_000_000, writeBacks: 0 },
  { syncs: 100, dirtyPages: undefined, writeBacks: 0 },
])(
  "writes back $writeBacks times for $syncs syncs and $dirtyPages dirty pages",
  async ({ syncs, dirtyPages, writeBacks }) => {
    // A failure is left to the syncs themselves.
    const writeBack = jest.fn(() => Promise.reject(new Error("EIO")));
    const groups = new SyncGroups({ dirtyPages: () => Promise.resolve(dirtyPages), writeBack });
    for (const ticket of Array.from({ length: syncs }, () => groups.enter())) await groups.prepare(ticket, 3);
    expect(writeBack).toHaveBeenCalledTimes(writeBacks);
  },
);
