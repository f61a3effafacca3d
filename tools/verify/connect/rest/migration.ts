// A pipeline moves from Kafka's worker to Moldau's and back, on the same three topics.
import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "../../../support/cluster";
import type { JavaWorker } from "../../../support/connect/java-worker";

/** `first` is running, and each of `successors` starts a worker with its settings. Each worker is stopped. */
export async function migrate(
  folder: string,
  first: JavaWorker,
  successors: Record<string, () => Promise<JavaWorker>>,
): Promise<void> {
  const [input, output] = [join(folder, "moved-in.txt"), join(folder, "moved-out.txt")];
  const copied = (): string => (existsSync(output) ? readFileSync(output, "utf8") : "");
  const copyLine = async ({ api }: JavaWorker, line: string): Promise<void> => {
    appendFileSync(input, `${line}\n`);
    await until(`the sink has written "${line}"`, () => copied().includes(line), { timeoutMs: 90_000 });
    for (const name of ["in", "out"]) await api.untilRunning(name);
    assert.equal(copied(), readFileSync(input, "utf8"), "no line is lost or repeated");
  };

  writeFileSync(input, "");
  const source = { "connector.class": "FileStreamSource", file: input, topic: "moved" };
  await first.api.put("in", source);
  await first.api.put("out", { "connector.class": "FileStreamSink", file: output, topics: "moved" });
  await first.api.call("POST", "/connectors", { name: "idle", config: source, initial_state: "STOPPED" });
  await copyLine(first, "first");
  await first.stop();

  for (const [title, start] of Object.entries(successors)) {
    const worker = await start();
    try {
      await copyLine(worker, title);
      await until(
        "idle is stopped",
        async () => (await worker.api.healthyStatus("idle"))?.connector.state === "STOPPED",
      );
      console.log(`${title}: the connectors continued at their offsets, with their states`);
    } catch (error) {
      console.error(worker.program.output.slice(-4_000));
      throw error;
    } finally {
      await worker.stop();
    }
  }
}
