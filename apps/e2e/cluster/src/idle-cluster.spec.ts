import { readFileSync } from "node:fs";
import { quietPeriod } from "@moldau/e2e-support";
import { startCluster } from "@moldau/testkit";

jest.setTimeout(180_000);

/** For each process and second, on average. Both are usually about 11. */
const LIMITS = { wakeUps: 20, writes: 16 };
/** The least common multiple of the shortest intervals. */
const WINDOW_MS = 2_000;
const WINDOWS_MAX = 30;

const children = () => readFileSync(`/proc/self/task/${process.pid}/children`, "utf8").split(" ").filter(Boolean);

/** How often the event loops of these processes have slept, and their write calls, most of which send a message. */
function countsOf(pids: readonly string[]): typeof LIMITS {
  const sum = (file: string, name: string) =>
    pids.reduce((all, pid) => {
      const text = readFileSync(`/proc/${pid}/task/${pid}/${file}`, "utf8");
      return all + Number(new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(text)![1]);
    }, 0);
  return { wakeUps: sum("status", "voluntary_ctxt_switches"), writes: sum("io", "syscw") };
}

(process.platform === "linux" ? it : it.skip)("an idle cluster of separate processes rarely wakes up", async () => {
  const others = children();
  await using cluster = await startCluster({ mode: "split", brokers: 3, advertise: "ports" });
  await cluster.createTopics({ idle: { partitions: 12, replicationFactor: 3 } });
  const pids = children().filter((pid) => !others.includes(pid));
  expect(pids.length).toBeGreaterThanOrEqual(6);

  // The work of the start ends later on a slow machine, so one quiet window is enough.
  let rates = { wakeUps: Infinity, writes: Infinity };
  for (let i = 0; i < WINDOWS_MAX && (rates.wakeUps > LIMITS.wakeUps || rates.writes > LIMITS.writes); i++) {
    const [startMs, before] = [performance.now(), countsOf(pids)];
    await quietPeriod(WINDOW_MS);
    const after = countsOf(pids);
    const processSeconds = (pids.length * (performance.now() - startMs)) / 1_000;
    rates = {
      wakeUps: (after.wakeUps - before.wakeUps) / processSeconds,
      writes: (after.writes - before.writes) / processSeconds,
    };
  }
  expect(rates.wakeUps).toBeLessThanOrEqual(LIMITS.wakeUps);
  expect(rates.writes).toBeLessThanOrEqual(LIMITS.writes);
});
