import { MemoryDisk } from "@moldau/memory-disk";
import { appendOne, createLog, openStore, TOPIC_ID } from "../../../../libs/drivers/segment-store/src/testing/harness";
import { expect, type Scenario } from "./scenario";

export const scenarios: Readonly<Record<string, Scenario>> = {
  "flushed records survive a power cut": async () => {
    const { store, disk } = await openStore();
    const log = await createLog(store);
    for (let i = 0; i < 3; i++) await appendOne(log);
    await log.flushUpTo(log.logEndOffset);
    const { store: after } = await openStore({ disk: disk.crash("onlySynced") });
    expect(after.log(TOPIC_ID, 0)?.logEndOffset === log.logEndOffset, "all flushed batches are there");
  },

  "batches after a corrupt one survive a recovery": async () => {
    const { store, disk } = await openStore();
    const log = await createLog(store);
    for (let i = 0; i < 3; i++) await appendOne(log);
    await log.flush();
    const path = "/data/orders-0/00000000000000000000.log";
    const killed = disk.crash("process");
    const bytes = Buffer.from(killed.contentOf(path));
    bytes[bytes.length / 3 - 2]! ^= 1;
    killed.setContent(path, bytes);
    const recovered = (await openStore({ disk: killed })).store.log(TOPIC_ID, 0)!;
    expect(recovered.logEndOffset === 3, "the log keeps its end");
    expect(recovered.damagedRanges[0]?.to === 1, "only the first batch is damaged");
  },

  "a torn batch is dropped": async () => {
    const { store, disk } = await openStore();
    const log = await createLog(store);
    for (let i = 0; i < 3; i++) await appendOne(log);
    const path = "/data/orders-0/00000000000000000000.log";
    const bytes = Buffer.from(disk.contentOf(path));
    // The second of the three batches: a torn last one would also be found after a clean stop.
    bytes.fill(0, bytes.length / 3, bytes.length / 3 + 30);
    const torn: MemoryDisk = disk.crash("process");
    torn.setContent(path, bytes);
    const { store: after } = await openStore({ disk: torn });
    expect(after.log(TOPIC_ID, 0)?.logEndOffset === 1, "the log ends before it");
  },
};
