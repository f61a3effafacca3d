// The clients of an upgrade have no share group, so one runs at its end.
import { createAdmin, createProducer, createShareConsumer } from "@moldau/client";
import { holdsWithin } from "@moldau/e2e-support";

const JOBS = 100;
const TIMEOUT_MS = 60_000;

/** Throws unless a new share group finishes all its jobs. */
export async function expectShareGroups(bootstrap: readonly string[]): Promise<void> {
  await using admin = createAdmin({ bootstrap });
  await using producer = createProducer({ bootstrap });
  await admin.createTopic({ name: "jobs", partitions: 3 });
  await producer.send(Array.from({ length: JOBS }, (_, i) => ({ topic: "jobs", partition: i % 3, value: `${i}` })));
  await using consumer = createShareConsumer({ bootstrap, groupId: "workers", offsetReset: "earliest" });
  await consumer.subscribe(["jobs"]);
  const seen = new Set<string>();
  await holdsWithin(async () => {
    for (const record of await consumer.poll(500)) {
      seen.add(Buffer.from(record.value!).toString());
      consumer.acknowledge(record);
    }
    return seen.size === JOBS;
  }, TIMEOUT_MS);
  await consumer.commit();
  const lags = (await admin.describeShareGroupOffsets("workers")).map(({ lag }) => lag).join();
  if (seen.size < JOBS || lags !== "0,0,0") {
    throw new Error(`a share group got ${seen.size} of ${JOBS} jobs after the upgrade, and has the lags ${lags}`);
  }
}
