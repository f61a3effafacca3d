import { configurationProblems } from "./check-configuration";

const problemsOf = (properties: string, env: { name: string; value?: string }[] = []) =>
  configurationProblems({ set: "kafka-broker", role: "broker", properties, env });

it("reports unknown keys and invalid values, also through variables", async () => {
  expect(await problemsOf("log.retension.ms=${env:A}")).toEqual([expect.stringContaining("log.retention.ms")]);
  expect(await problemsOf("log.retention.ms=${env:A}", [{ name: "A", value: "soon" }])).toHaveLength(1);
  expect(await problemsOf("", [{ name: "MOLDAU_LOG_RETENTION_MS", value: "soon" }])).toHaveLength(1);
});

it("accepts what only the pod can resolve", async () => {
  const env = [{ name: "A" }, { name: "MOLDAU_LOG_RETENTION_BYTES" }];
  expect(await problemsOf("log.retention.ms=${env:A}\nlog.segment.bytes=${dir:/mounted:size}", env)).toEqual([]);
});
