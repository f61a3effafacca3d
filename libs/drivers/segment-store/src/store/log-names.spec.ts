import { OPERATING_SYSTEMS } from "@moldau/disk";
import type { MemoryDisk } from "@moldau/memory-disk";
import { appendOne, newDisk, openStore, readAll, smallSegments } from "../testing/harness";
import type { LogStore } from "./log-store";

const LONG = "x".repeat(248);
const TOPICS = ["Orders", "orders", "ORDERS", "con", "con.events", "NUL.a", "Nul.a", "dots..", `${LONG}a`, `${LONG}A`];
const directories = ["/disk1", "/disk2"];

const idOf = (topic: string): string => Buffer.alloc(16, TOPICS.indexOf(topic) + 1).toString("base64url");
const create = (store: LogStore, topic: string, directory = "/disk1") =>
  store.createLog({ topic, topicId: idOf(topic), partition: 0, config: smallSegments, directory });
const logDirectoriesIn = async (disk: MemoryDisk, path: string) =>
  (await disk.list(path)).filter(({ isDirectory }) => isDirectory).map(({ name }) => name);

describe.each(OPERATING_SYSTEMS)("on %s", (system) => {
  it("every topic keeps its own records through a power cut, and can be deleted", async () => {
    const { store, disk } = await openStore({ directories, disk: newDisk(system) });
    const logs = await Promise.all(TOPICS.map((topic) => create(store, topic)));
    const written = await Promise.all(logs.map((log, i) => appendOne(log, { records: i + 1 })));
    for (const log of logs) await log.flush();

    const after = await openStore({ directories, disk: disk.crash("onlySynced") });
    for (const [i, topic] of TOPICS.entries()) {
      const log = after.store.logByName(topic, 0)!;
      expect(log.topicId).toBe(idOf(topic));
      expect((await readAll(log)).bytes).toEqual(Buffer.from(written[i]!));
      await after.store.deleteLog(idOf(topic), 0);
    }
    await after.store.runDeletions(Infinity);
    expect(await logDirectoriesIn(after.disk, "/disk1")).toEqual([]);
    expect(after.events.filter(({ type }) => type === "directoryOffline")).toEqual([]);
  });

  it.each([
    ["Orders", "orders"],
    ["con.events", "con"],
  ])("%s moves into a directory that has %s", async (moved, other) => {
    const { store, disk } = await openStore({ directories, disk: newDisk(system) });
    await appendOne(await create(store, other, "/disk2"));
    await create(store, moved);
    await store.createFutureLog(idOf(moved), 0, "/disk2");
    await store.close();
    const resumed = await openStore({ directories, disk });
    await resumed.store.promoteFutureLog(idOf(moved), 0);
    await resumed.store.close();

    const { store: last } = await openStore({ directories, disk });
    expect(last.logByName(moved, 0)).toMatchObject({ directory: "/disk2", topicId: idOf(moved), logEndOffset: 0 });
    expect(last.logByName(other, 0)).toMatchObject({ directory: "/disk2", topicId: idOf(other), logEndOffset: 1 });
  });
});

it("uses Kafka's names wherever the file system can store them", async () => {
  const linux = await openStore({ directories, disk: newDisk("linux") });
  for (const topic of TOPICS) await create(linux.store, topic);
  expect(await logDirectoriesIn(linux.disk, "/disk1")).toEqual(TOPICS.map((topic) => `${topic}-0`));

  const macos = await openStore({ directories, disk: newDisk("macos") });
  for (const topic of ["Orders", "con.events", "orders"]) await create(macos.store, topic);
  // The hash is the beginning of `printf orders | sha256sum`.
  expect(await logDirectoriesIn(macos.disk, "/disk1")).toEqual([
    "Orders-0",
    "con.events-0",
    "+orders+1c168adb00d208e4-0",
  ]);
});
