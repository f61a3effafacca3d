import { createAdmin, createProducer } from "@moldau/client";
import { startLocalCluster, until } from "../cluster";
import { type MoldauWorker, startMoldauWorker } from "./moldau-worker";

const [TOPIC, PARTITIONS, KILLS, RECORDS_PER_STEP] = ["events", 4, 3, 1000];
const SCHEMA = { type: "struct", name: "Event", fields: [{ field: "id", type: "int32" }] };

export interface SinkUnderKills {
  readonly config: Readonly<Record<string, string | number | boolean>>;
  readonly workerProperties?: Readonly<Record<string, string>>;
  /** The value is `{id}` with a schema, or a tombstone if `id` is null. */
  recordOf(this: void, index: number): { readonly key: string; readonly id: number | null };
}

/**
 * Runs a sink of two tasks on the topic `events`, and kills its worker with SIGKILL while records arrive. It returns
 * when the sink has committed every record.
 */
export async function runUnderKills(options: SinkUnderKills): Promise<{ count: number; kills: number }> {
  const cluster = await startLocalCluster({ args: ["--no-connect"] });
  const { bootstrap } = cluster;
  const [admin, producer] = [createAdmin({ bootstrap }), createProducer({ bootstrap })];
  const properties = {
    "key.converter": "org.apache.kafka.connect.storage.StringConverter",
    "consumer.session.timeout.ms": "6000",
    "consumer.heartbeat.interval.ms": "1000",
    ...options.workerProperties,
  };
  let worker: MoldauWorker | undefined;
  let count = 0;

  async function produce(): Promise<void> {
    const records = Array.from({ length: RECORDS_PER_STEP }, () => options.recordOf(count++));
    const valueOf = (id: number | null) => (id === null ? null : JSON.stringify({ schema: SCHEMA, payload: { id } }));
    await producer.sendAll(records.map(({ key, id }) => ({ topic: TOPIC, key, value: valueOf(id) })));
  }

  async function committed(): Promise<number> {
    await worker!.api.healthyStatus("sink");
    return (await worker!.api.offsets("sink")).reduce((sum, { offset }) => sum + Number(offset!.kafka_offset), 0);
  }

  try {
    await admin.createTopic({ name: TOPIC, partitions: PARTITIONS });
    for (let round = 0; ; round++) {
      worker = await startMoldauWorker({ bootstrap: bootstrap.join(), port: worker?.port, properties });
      if (round === 0) await worker.api.put("sink", { topics: TOPIC, "tasks.max": 2, ...options.config });
      await produce();
      await until("the sink has caught up", async () => (await committed()) === count, { intervalMs: 500 });
      if (round === KILLS) return { count, kills: KILLS };
      // The worker dies while it writes, with records in the target that it has not committed.
      const before = count;
      await until("the sink commits", () => produce().then(async () => (await committed()) > before), {
        intervalMs: 100,
      });
      for (let step = 0; step <= round; step++) await produce();
      await worker.stop("SIGKILL");
    }
  } catch (error) {
    console.error(worker?.program.output.slice(-5000));
    throw error;
  } finally {
    await worker?.stop("SIGKILL");
    await Promise.all([admin.close(), producer.close()]);
    await cluster.stop("SIGKILL");
  }
}
