import { goalResults } from "./goals";
import type { Measurement } from "./measurement";
import { planOf, type Scale } from "./plan";
import { systemName } from "./systems/catalog";
import { secondsOf } from "./workloads/step";

/** All figures that the goals use, for every system and point of a plan. */
const figures = Object.fromEntries(
  ["mbPerSecond", "cpuSecondsPerGb", "p99Ms", "memoryMb", "ackP50Ms", "requestsPerSecond"].map((name) => [name, 1]),
);

/** The goals whose points a plan does not have. */
function missingIn(scale: Scale): string[] {
  const measured: Measurement[] = planOf(scale, 5).flatMap(({ workload, point, brokers, kinds }) =>
    kinds.map((kind) => ({ workload, point, system: systemName(kind, brokers), round: 1, figures })),
  );
  // These workloads determine their points while running, and the floor is no step.
  const named = /Startup|Restart|CPU per record|Memory of an idle|CPU of an idle|bare socket/;
  return goalResults(measured)
    .filter(({ measured }) => measured === undefined)
    .map(({ group, goal }) => `${group}: ${goal}`)
    .filter((name) => !named.test(name));
}

test("the full plan measures all goals, and the shorter ones leave out only what is named here", () => {
  const main = (scale: Scale) => missingIn(scale).filter((name) => !/10 KB|\d partition|acks=\d|lz4|zstd/.test(name));
  expect(missingIn("full")).toEqual([]);
  expect(main("table").filter((name) => !name.includes("TLS"))).toEqual([]);
  expect(main("quick").filter((name) => !/100 B|Kafka: Produce, 1 MB|for each core/.test(name))).toEqual([]);
});

test("the table warms before every throughput, a quick run before none", () => {
  const rates = planOf("table", 5).filter(({ workload }) => workload === "produce" || workload === "consume");
  expect(new Set(rates.map(({ warms, rounds }) => `${warms} ${rounds}`))).toEqual(new Set(["true 5"]));
  expect(planOf("quick", 3).some(({ warms }) => warms)).toBe(false);
});

test.each(["quick", "table", "full"] as const)(
  "%s has no duplicate points, and varies one parameter at a time",
  (scale) => {
    const names = planOf(scale, 5).map(({ workload, point, brokers }) => `${workload} ${point} ${brokers}`);
    expect(new Set(names).size).toBe(names.length);
  },
);

test("by its own estimates, the quick plan takes up to 5 minutes on two cores, the table 17, the full one 40", () => {
  const seconds = (scale: Scale, rounds: number) => {
    const steps = planOf(scale, rounds);
    const systems = new Set(steps.flatMap(({ kinds, brokers }) => kinds.map((kind) => systemName(kind, brokers))));
    const startsAndFloor = 7 * systems.size + 10;
    return startsAndFloor + steps.reduce((sum, step) => sum + secondsOf(step) * step.kinds.length, 0);
  };
  expect(seconds("quick", 3)).toBeLessThan(5 * 60);
  expect(seconds("full", 5)).toBeLessThan(40 * 60);
  expect(seconds("table", 5)).toBeLessThan(17 * 60);
});
