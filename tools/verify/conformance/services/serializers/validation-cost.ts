// What validation costs the server, by the CPU time of its process with all threads. Asserts nothing.
import { existsSync } from "node:fs";
import { createAdmin, createProducer } from "@moldau/client";
import { createRegistryClient, writerFor } from "@moldau/serdes";
import { anonymousMb } from "../../../../measure/bench/figures/memory";
import { cpuSeconds } from "../../../../measure/bench/figures/process";
import { type Result, skipped } from "../results";
import type { Stage } from "../stage";
import { orders } from "./orders";

const RECORDS = 100_000;
const RECORDS_AT_ONCE = 10_000;
const SINGLE_RECORDS = 200;

export async function validationCost(stage: Stage): Promise<Result[]> {
  if (!existsSync("/proc/self/stat")) return skipped("all", "it needs Linux");
  const cluster = await stage.up(["--no-registry", "--no-rest"]);
  const [bootstrap, pid] = [cluster.bootstrap.join(), cluster.program.child.pid!];
  const { url } = await stage.moldau(["registry", "--bootstrap", bootstrap, "--listen", "127.0.0.1:0"]);
  const registry = createRegistryClient({ url });
  const client = { bootstrap: [bootstrap] };
  const [admin, producer] = [createAdmin(client), createProducer({ ...client, lingerMs: 0 })];
  const examples = await orders(registry);
  const points = [
    ...["false", "id"].map((level) => ({ level, ...examples[0]! })),
    ...examples.map((each) => ({ level: "true", ...each })),
  ];
  const results: Result[] = [];
  for (const { level, schema, value } of points) {
    const topic = `${schema.schemaType}-${level}`;
    console.error(`  ${topic} …`);
    await admin.createTopic({ name: topic, partitions: 1, configs: { "moldau.value.schema.validation": level } });
    const writer = await writerFor(registry, { schema, message: "Order" }, { topic, isKey: false });
    const record = { topic, value: writer.encode(value, "json") };
    const send = async (count: number) => {
      for (let sent = 0; sent < count; sent += RECORDS_AT_ONCE)
        await producer.sendAll(Array(RECORDS_AT_ONCE).fill(record));
    };
    await send(RECORDS / 5);
    const before = cpuSeconds(pid);
    await send(RECORDS);
    const microseconds = ((cpuSeconds(pid) - before) * 1e6) / RECORDS;
    const timesMs = [];
    while (timesMs.length < SINGLE_RECORDS) {
      const startMs = performance.now();
      await producer.send(record);
      timesMs.push(performance.now() - startMs);
    }
    const medianMs = timesMs.sort((a, b) => a - b)[SINGLE_RECORDS / 2]!;
    const detail = `${microseconds.toFixed(1)} µs of CPU a record, ${medianMs.toFixed(2)} ms one by one, ${anonymousMb(pid).toFixed(0)} MB`;
    results.push({
      name: `validation=${level}, ${schema.schemaType}, ${record.value.length} B`,
      outcome: "passed",
      detail,
    });
  }
  await Promise.all([admin.close(), producer.close()]);
  return results;
}
