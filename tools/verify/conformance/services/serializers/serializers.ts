// Each serializer registers its schemas and writes an order in each format. The records go through topics that validate them, and
// each deserializer reads all of them.
import { isDeepStrictEqual } from "node:util";
import { type ClientOptions, createAdmin, createConsumer, createProducer, type Header } from "@moldau/client";
import { createRegistryClient, schemaSerde } from "@moldau/serdes";
import { type Result, skipped } from "../results";
import type { Stage } from "../stage";
import { drivers, prepare, runDriver } from "./drivers";
import type { Job, Outcome, Task } from "./job";
import { orderDescriptors, orders } from "./orders";

export async function serializers(stage: Stage): Promise<Result[]> {
  const results: Result[] = [];
  const parties = [{ name: "moldau", knowsHeaders: true, run: runOurs }];
  for (const driver of drivers) {
    if (stage.options.brief && driver.name !== "python") continue;
    const obstacle = await prepare(driver, stage.options.install);
    if (obstacle) results.push(...skipped(driver.name, obstacle));
    else parties.push({ ...driver, run: (job) => runDriver(driver, job) });
    if (!obstacle) console.error(`  ${driver.name}: ${driver.maker}`);
  }
  const cluster = await stage.cluster();
  const { url } = await cluster.registry();
  const descriptors = orderDescriptors();
  const registry = createRegistryClient({ url });
  // Otherwise a map that is registered from descriptors keeps its entry type, which Go's parser refuses.
  await registry.request("PUT", "/config", { normalize: true });
  const examples = await orders(registry);
  const note = (name: string, detail?: string) => results.push({ name, outcome: detail ? "failed" : "passed", detail });

  const written: Task[] = [];
  for (const { name, knowsHeaders, run } of parties) {
    const tasks = (knowsHeaders ? [false, true] : [false]).flatMap((inHeader) =>
      examples.map((each) => ({
        ...each,
        inHeader,
        topic: `${name}-${each.schema.schemaType}-${inHeader ? "header" : "prefix"}`,
      })),
    );
    const outcomes = await run({ url, descriptors, tasks });
    for (const [i, task] of tasks.entries()) {
      const outcome = outcomes[i]!;
      const stored = outcome.error
        ? outcome
        : await throughTopic({ bootstrap: [cluster.bootstrap] }, { ...task, ...outcome });
      note(`${task.topic} is written`, stored.error);
      if (!stored.error) written.push({ ...task, ...stored });
    }
  }
  for (const { name, knowsHeaders, run } of parties) {
    const tasks = written.filter(({ inHeader }) => knowsHeaders || !inHeader);
    const outcomes = await run({ url, descriptors, tasks: tasks.map((task) => ({ ...task, value: undefined })) });
    for (const [i, { topic, value }] of tasks.entries()) {
      note(
        `${name} reads ${topic}`,
        isDeepStrictEqual(outcomes[i]!.value, value) ? undefined : JSON.stringify(outcomes[i]),
      );
    }
  }
  return results;
}

function runOurs({ url, tasks }: Job): Promise<Outcome[]> {
  const registry = createRegistryClient({ url });
  const run = async (task: Task): Promise<Outcome> => {
    const { topic, schema, value, bytes, inHeader } = task;
    const context = { topic, isKey: false, headers: headersOf(task) };
    if (bytes)
      return {
        value: await schemaSerde(registry, { form: "json" }).deserialize(Buffer.from(bytes, "base64"), context),
      };
    const serde = schemaSerde(registry, {
      schema,
      message: "Order",
      form: "json",
      framing: inHeader ? "header" : "prefix",
    });
    return outcomeOf((await serde.serialize(value, context)) as Uint8Array, context.headers);
  };
  return Promise.all(tasks.map((task) => run(task).catch((error) => ({ error: String(error) }))));
}

/** Produces the record to a new topic that validates it, and reads it back. */
export async function throughTopic(client: ClientOptions, task: Task): Promise<Outcome> {
  const { topic, bytes, header, inHeader } = task;
  if (inHeader !== Boolean(header)) return { error: "the schema is named in the wrong place" };
  const [admin, producer, consumer] = [createAdmin(client), createProducer(client), createConsumer(client)];
  try {
    await admin.createTopic({ name: topic, partitions: 1, configs: { "moldau.value.schema.validation": "true" } });
    const place = await producer.send({ topic, value: Buffer.from(bytes!, "base64"), headers: headersOf(task) });
    await consumer.assign([{ topic, ...place }]);
    const [record] = await consumer.poll(60_000);
    return outcomeOf(record!.value!, record!.headers);
  } catch (error) {
    return { error: String(error) };
  } finally {
    await Promise.all([admin.close(), producer.close(), consumer.close()]);
  }
}

function headersOf({ header }: Outcome): Header[] {
  return header ? [{ name: "__value_schema_id", value: Buffer.from(header, "base64") }] : [];
}

function outcomeOf(bytes: Uint8Array, [header]: readonly Header[]): Outcome {
  return {
    bytes: Buffer.from(bytes).toString("base64"),
    header: header && Buffer.from(header.value!).toString("base64"),
  };
}
