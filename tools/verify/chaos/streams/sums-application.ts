// One instance of the application of `npm run verify -- chaos --streams`. It adds up payments by account, and logs to standard output.
import { setTimeout as delay } from "node:timers/promises";
import { json, KafkaClientError, terminationSignal } from "@moldau/client";
import { KafkaStreams, Serdes, StreamsBuilder, type Topology } from "@moldau/streams";
import { type InstanceTask, type Payment, type Sum, topics } from "./sums";

function buildTopology(): Topology {
  const builder = new StreamsBuilder();
  const byAccount = builder
    .stream(topics.payments, { key: Serdes.string, value: json<Payment>() })
    .mapValuesAsync((payment) => delay(Math.random() * 20, payment), { name: "verify", concurrency: 32 })
    .groupBy((_payer, { account }) => account, { name: "accounts", key: Serdes.string, value: json<Payment>() });
  const value = json<Sum>();
  for (const [name, caching] of [
    [topics.updates, false],
    [topics.cachedUpdates, true],
  ] as const) {
    byAccount
      .aggregate(
        (): Sum => ({ count: 0, amount: 0, lastId: -1 }),
        (_account, { id, amount }, sum) => ({ count: sum.count + 1, amount: sum.amount + amount, lastId: id }),
        { name, value, caching },
      )
      .toStream()
      .to(name, { key: Serdes.string, value });
  }
  return builder.build();
}

const log = (line: string): void => console.log(`${new Date().toISOString()} ${line}`);

function createStreams(): KafkaStreams {
  const streams: KafkaStreams = new KafkaStreams(buildTopology(), {
    ...(JSON.parse(process.argv[2]!) as InstanceTask),
    applicationId: "sums",
    storage: "disk",
    standbyReplicas: 1,
    // Lower than the default, so that tasks are warmed up before they move even with this little input.
    acceptableRecoveryLag: 200,
    onWarning: ({ code, message }) => log(`${code} ${message}`),
    onStateChange(state) {
      const { tasks, restored } = streams.status();
      log(`${state} ${tasks.map(({ id, role }) => `${id}:${role}`).join(" ")} (${restored} records restored)`);
    },
  });
  return streams;
}

async function main(): Promise<void> {
  const stopping = terminationSignal();
  while (!stopping.aborted) {
    const streams = createStreams();
    stopping.onabort = () => void streams.close();
    try {
      await streams.start();
    } catch (error) {
      if (stopping.aborted) return;
      // A start fails if the cluster cannot be reached. An application that is running must outlast an outage.
      if (!(error instanceof KafkaClientError && error.retriable)) throw error;
      log(`The start is repeated: ${error.message}`);
      await delay(1_000);
      continue;
    }
    await streams.stopped;
  }
}

main().catch((error: unknown) => {
  console.error(error);
  process.exit(1);
});
