import { leavesTurns } from "@moldau/e2e-support";
import { createMetrics } from "./index";

it("counters are plain numbers until a scrape", async () => {
  const metrics = createMetrics();
  const bytes = metrics.counter("kafka_server_brokertopicmetrics_bytesin_total", "Bytes in", ["topic"]);
  const orders = bytes.cell("orders");
  orders.value += 100;
  bytes.cell("orders").value += 5;
  bytes.cell('a"\\\n').value++;
  metrics.counter("plain_total", "No labels").cell().value = 3;
  expect(await metrics.render()).toBe(
    [
      "# HELP kafka_server_brokertopicmetrics_bytesin_total Bytes in",
      "# TYPE kafka_server_brokertopicmetrics_bytesin_total counter",
      'kafka_server_brokertopicmetrics_bytesin_total{topic="orders"} 105',
      'kafka_server_brokertopicmetrics_bytesin_total{topic="a\\"\\\\\\n"} 1',
      "# HELP plain_total No labels",
      "# TYPE plain_total counter",
      "plain_total 3",
      "",
    ].join("\n"),
  );
});

it("gauges are read at each scrape, and added up over several nodes", async () => {
  const metrics = createMetrics();
  let partitions = 2;
  metrics.gauge("partitions", "Partitions", ["topic"], () => [[["a"], partitions]]);
  metrics.gauge("partitions", "Partitions", ["topic"], () => [
    [["a"], 10],
    [["b"], 1],
  ]);
  expect(await metrics.render()).toContain('partitions{topic="a"} 12\npartitions{topic="b"} 1');
  partitions = 3;
  expect(await metrics.render()).toContain('partitions{topic="a"} 13');
});

it("escapes what needs it", async () => {
  const metrics = createMetrics();
  metrics.gauge("lag", "Lag", ["group", "partition"], () => [[['a"b\\c\n', "1"], 9]]);
  expect(await metrics.render()).toContain('lag{group="a\\"b\\\\c\\n",partition="1"} 9');
});

it("lets other work run while it formats many series", async () => {
  const metrics = createMetrics();
  metrics.gauge("lag", "Lag", ["group", "partition"], function* () {
    for (let i = 0; i < 50_000; i++) yield [["a", String(i)], i] as const;
  });
  expect((await metrics.render()).split("\n")).toHaveLength(50_003);
  expect(await leavesTurns(1 / 4, () => metrics.render())).toBe(true);
});

it("limits the series whose labels clients choose, and adds up the others", async () => {
  const metrics = createMetrics();
  const errors = metrics.counter("errors_total", "Errors", ["request"]);
  for (let i = 0; i < 30_000; i++) errors.cell(String(i)).value++;
  errors.cell("7").value++;
  metrics.gauge("rate", "Rate", ["user", "client_id"], function* () {
    for (let i = 0; i < 30_000; i++) yield [["a", String(i)], i] as const;
  });
  const lines = (await metrics.render()).split("\n");
  expect(lines.length).toBeLessThan(20_010);
  expect(lines).toContain('errors_total{request="7"} 2');
  expect(lines).toContain('errors_total{request="(other)"} 20000');
});

it.each(["group", "consumergroup"])("limits the series of a counter with the label %s", (label) => {
  const jobs = createMetrics().counter("jobs_total", "Jobs", [label]);
  for (let i = 0; i < 100_005; i++) jobs.cell(String(i)).value++;
  expect(jobs.cell("(other)").value).toBe(5);
});

it("histograms count into cumulative buckets", async () => {
  const metrics = createMetrics();
  const times = metrics.histogram("time_ms", "Time", ["request"], [1, 10]).of("Fetch");
  for (const value of [0.5, 1, 7, 10, 11]) times.observe(value);
  expect((await metrics.render()).split("\n").slice(2)).toEqual([
    'time_ms_bucket{request="Fetch",le="1"} 2',
    'time_ms_bucket{request="Fetch",le="10"} 4',
    'time_ms_bucket{request="Fetch",le="+Inf"} 5',
    'time_ms_sum{request="Fetch"} 29.5',
    'time_ms_count{request="Fetch"} 5',
    "",
  ]);
});

it("removes the series of deleted objects", async () => {
  const metrics = createMetrics();
  const family = metrics.counter("bytes_total", "Bytes", ["topic", "direction"]);
  family.cell("old", "in").value = 1;
  family.cell("new", "in").value = 2;
  metrics.histogram("ms", "Time", ["topic"]).of("old").observe(1);
  metrics.counter("other_total", "Other", ["group"]).cell("old").value = 3;
  metrics.forget("topic", "old");
  const text = await metrics.render();
  expect(text).not.toContain('topic="old"');
  expect(text).toContain('bytes_total{topic="new",direction="in"} 2');
  expect(text).toContain('other_total{group="old"} 3');
});

it("returns one metric per name", () => {
  const metrics = createMetrics();
  const first = metrics.counter("a_total", "A", ["x"]);
  expect(metrics.counter("a_total", "A", ["x"]).cell("1")).toBe(first.cell("1"));
  expect(() => metrics.counter("a_total", "A", ["y"])).toThrow("a_total is a counter with labels [x] already");
  expect(() => metrics.gauge("a_total", "A", ["x"], () => [])).toThrow("already");
  expect(() => first.cell()).toThrow("given 0 values");
});

it("reads an observed counter at each scrape", async () => {
  const metrics = createMetrics();
  let total = 1;
  metrics.observedCounter("sent_total", "Sent.", [], () => [[[], total]]);
  total = 5;
  expect(await metrics.render()).toBe("# HELP sent_total Sent.\n# TYPE sent_total counter\nsent_total 5\n");
});
