import { createMetrics } from "./index";

it("says how many series it leaves out", async () => {
  const metrics = createMetrics({ process: true });
  metrics.gauge("lag", "Lag", ["client_id"], function* () {
    for (let i = 0; i < 10_007; i++) yield [[String(i)], i] as const;
  });
  await metrics.render();
  expect((await metrics.render()).match(/^moldau_metric_series_omitted.*/gm)).toEqual([
    'moldau_metric_series_omitted{metric="lag"} 7',
  ]);
});

it("includes the process's own metrics on request", async () => {
  const text = await createMetrics({ process: true }).render();
  expect(text).toContain("process_resident_memory_bytes ");
  expect(text).toContain("nodejs_eventloop_lag_seconds ");
});
