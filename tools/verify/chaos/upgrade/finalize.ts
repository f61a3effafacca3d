// The end of an upgrade: share groups are rejected until the feature levels are raised, and work afterwards.
import { type Admin, createAdmin, createProducer, createShareConsumer } from "@moldau/client";
import { holdsWithin } from "@moldau/e2e-support";
import { clusterFeatures } from "@moldau/metadata";

const JOBS = 100;
const TIMEOUT_MS = 60_000;
const STATE_TOPIC = "__share_group_state";
/** Changes how the quorum is configured; `moldau cluster finalize` leaves it alone, too. */
const QUORUM_FEATURE = "kraft.version";

/** Throws unless a share consumer is rejected without leaving anything in the cluster. */
export async function expectNoShareGroups(bootstrap: readonly string[]): Promise<void> {
  await using admin = createAdmin({ bootstrap });
  await using consumer = createShareConsumer({ bootstrap, groupId: "too-early" });
  const error = await consumer
    .subscribe(["jobs"])
    .then(() => consumer.poll(5_000))
    .then(
      () => undefined,
      (failure: Error) => failure,
    );
  if (error === undefined) throw new Error("a share consumer was not rejected before the upgrade was finalized");
  const hasState = (await admin.listTopics()).some(({ name }) => name === STATE_TOPIC);
  if (hasState || (await admin.listGroups()).some(({ groupId }) => groupId === "too-early")) {
    throw new Error("a share group was stored before the upgrade was finalized");
  }
}

/** Raises every feature to the highest level of this checkout. Returns why the cluster rejects that, if it does. */
export async function finalize(bootstrap: readonly string[]): Promise<string | undefined> {
  await using admin = createAdmin({ bootstrap });
  const updates = await levelsToRaise(admin);
  try {
    return (await admin.updateFeatures(updates)).find(({ error }) => error !== null)?.error?.message;
  } catch (error) {
    return (error as Error).message;
  }
}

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

async function levelsToRaise(admin: Admin) {
  const levels = new Map((await admin.describeFeatures()).finalized.map(({ name, max }) => [name, max]));
  return [...clusterFeatures]
    .filter(([name, { max }]) => name !== QUORUM_FEATURE && max > (levels.get(name) ?? 0))
    .map(([name, { max }]) => ({ name, level: max, type: "upgrade" as const }));
}

/** If so, the cluster's release has every feature level of this checkout, and finalizing changes nothing. */
export async function hasShareGroups(bootstrap: readonly string[]): Promise<boolean> {
  const admin = createAdmin({ bootstrap });
  const { finalized } = await admin.describeFeatures().finally(() => admin.close());
  return finalized.some(({ name, max }) => name === "share.version" && max > 0);
}
