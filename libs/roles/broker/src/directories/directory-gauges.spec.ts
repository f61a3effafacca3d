import { createMetrics } from "@moldau/telemetry";
import { directoryGauges, type Directories } from "./directory-gauges";

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

/** Directories of a broker by path, with their free bytes; undefined for one that failed. */
function brokerWith(free: Record<string, number | undefined>): Directories {
  const offline = Object.assign(new Error("the disk is gone"), { name: "StorageError" });
  return {
    store: {
      directories: () =>
        Object.entries(free).map(([path, bytes]) => ({
          path,
          directoryId: path,
          logCount: 0,
          isFull: bytes === 10,
          offline: bytes === undefined ? (offline as never) : undefined,
        })),
    },
    disk: { space: (path) => Promise.resolve({ totalBytes: 1_000, usableBytes: free[path]! }) },
  };
}

it("log directories of all brokers in a process are told, with their space of late", async () => {
  const metrics = createMetrics();
  const one: Record<string, number | undefined> = { "/a": 600, "/b": 500 };
  directoryGauges(metrics, brokerWith(one));
  const stopSecond = directoryGauges(metrics, brokerWith({ "/c": undefined }));
  await nextTurn();
  const text = await metrics.render();
  expect(text).toContain('\nmoldau_log_directory_free_bytes{logDirectory="/a"} 600\n');
  expect(text).toContain('\nmoldau_log_directory_size_bytes{logDirectory="/b"} 1000\n');
  expect(text).not.toContain("/c");
  expect(text).toContain('\nmoldau_log_directory_full{logDirectory="/a"} 0\n');
  expect(text).toContain("\nkafka_log_logmanager_offlinelogdirectorycount 1\n");

  stopSecond();
  await nextTurn();
  one["/a"] = 10;
  one["/b"] = undefined;
  await metrics.render();
  await nextTurn();
  const later = await metrics.render();
  expect(later).toContain('\nmoldau_log_directory_free_bytes{logDirectory="/a"} 10\n');
  expect(later).toContain('\nmoldau_log_directory_full{logDirectory="/a"} 1\n');
  expect(later).not.toContain("/b");
  expect(later).toContain("\nkafka_log_logmanager_offlinelogdirectorycount 1\n");
});
