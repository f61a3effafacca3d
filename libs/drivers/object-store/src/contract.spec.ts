import { MemoryDisk } from "@moldau/memory-disk";
import { directoryStore } from "./directory/directory-store";
import type { ObjectStore } from "./object-store";
import { CONTRACT } from "./testing/contract";
import { startMockS3 } from "./testing/mock-s3";
import { closeMockServers } from "./testing/mock-server";
import { useScratchFolders } from "./testing/scratch";

const partBytes = 600_000;
const scratch = useScratchFolders();
afterEach(closeMockServers);

/** A disk in memory has no lock to keep two stores apart, so both clients are the same store. */
function inMemory(system: "macos" | "windows"): ObjectStore[] {
  const store = directoryStore("/store", new MemoryDisk({ system }));
  return [store, store];
}

describe.each<[string, () => Promise<ObjectStore[]> | ObjectStore[]]>([
  ["a directory", () => [scratch()].flatMap((folder) => [directoryStore(folder), directoryStore(folder)])],
  ["a directory on macOS", () => inMemory("macos")],
  ["a directory on Windows", () => inMemory("windows")],
  ["S3", () => startMockS3().then(({ open }) => Promise.all([open({ partBytes }), open({ partBytes })]))],
])("%s", (_, open) => {
  it.each(Object.entries(CONTRACT))("%s", async (_, check) => {
    const [store, other] = (await open()) as [ObjectStore, ObjectStore];
    await check({ store, other, partBytes });
  });
});
