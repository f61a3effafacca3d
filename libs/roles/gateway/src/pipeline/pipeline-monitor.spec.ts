import { remedied } from "@moldau/e2e-support";
import type { PipelineFacts } from "@moldau/health";
import type { RoleContext } from "@moldau/host";
import { createTestTelemetry } from "@moldau/telemetry";
import { PipelineMonitor } from "./pipeline-monitor";

it("reports a rejected workload record until the rejections have ended", async () => {
  let nowMs = 0;
  let factsOf!: () => PipelineFacts;
  const facts = { provide: (source: typeof factsOf) => (factsOf = source), preserve() {} };
  const context = { facts, clock: { monotonicMs: () => nowMs }, telemetry: createTestTelemetry() };
  const monitor = new PipelineMonitor(context as unknown as RoleContext<"gateway">);
  monitor.start();
  monitor.noteUnstored("The workload records have reached their size limit.");
  await remedied(
    "workload-unstored",
    () => factsOf().findings,
    () => (nowMs += 60_000),
  );
});
