// Nodes receive metadata independently, for example when they reconnect to a controller that has restarted.
import { KafkaError } from "@moldau/base";
import { createAdmin, createConsumer } from "@moldau/client";
import { until, useStallFreeTime } from "@moldau/e2e-support";
import { type Site, startTwoClusters } from "./two-clusters";

useStallFreeTime();

interface Observer {
  readonly image: unknown;
}
interface Role {
  start(context: { observer: Observer }): unknown;
}

/** For each coordinator: keeps its metadata as they are, until the returned function is called. */
const mockFreezers: (() => () => void)[] = [];

jest.mock("@moldau/roles-coordinator", () => {
  const { coordinatorRole } = jest.requireActual<{ coordinatorRole: Role }>("@moldau/roles-coordinator");
  const start: Role["start"] = (context) => {
    let frozen: unknown;
    mockFreezers.push(() => {
      frozen = context.observer.image;
      return () => (frozen = undefined);
    });
    const observer = Object.create(context.observer, { image: { get: () => frozen ?? context.observer.image } });
    return coordinatorRole.start(Object.create(context, { observer: { value: observer } }));
  };
  return { coordinatorRole: { ...coordinatorRole, start } };
});

jest.setTimeout(90_000);

let source: Site, target: Site;

beforeAll(async () => {
  [source, target] = await startTwoClusters({ offsetsTopic: true }, { offsetsTopic: true });
});
afterAll(() => Promise.all([source?.stop(), target?.stop()]));

function consumerAt(site: Site, groupId: string, groupProtocol: "classic" | "consumer") {
  return createConsumer({ ...site.cluster.client, groupId, groupProtocol, offsetReset: "earliest" });
}

test("holds groups of the source that only the gateway knows about", async () => {
  await source.cluster.createTopics({ orders: { records: ["a", "b"] } });
  await target.mirror("orders", source, { groups: ["*"] });
  await target.untilCopied("orders", source);
  const releases = mockFreezers.map((freeze) => freeze());
  expect(releases).toHaveLength(2);
  await using there = consumerAt(source, "billing", "classic");
  await there.subscribe(["orders"]);
  await until(async () => (await there.poll(100)).at(-1)?.offset === 1);
  await there.commit();
  await target.untilStatus("orders", ({ groups }) => groups[0]?.state === "following");

  await using here = consumerAt(target, "billing", "consumer");
  await here.subscribe(["orders"]);
  // The gateway forwards a heartbeat after it has waited for 2 s.
  expect(await here.poll(4_000)).toEqual([]);
  await using admin = createAdmin({ ...target.cluster.client, timeoutMs: 6_000 });
  await expect(admin.commitOffsets("billing", [{ topic: "orders", partition: 0, offset: 0 }])).rejects.toThrow(
    "COORDINATOR_LOAD_IN_PROGRESS",
  );
  // During a cut-over, the heartbeats of streams groups take another path.
  await target.admin.mirror({ action: "cutover", name: "orders" });
  expect(await target.joinStreamsGroup("billing", "orders")).toBe(KafkaError.COORDINATOR_LOAD_IN_PROGRESS);

  for (const release of releases) release();
  await there.close();
  await until(async () => {
    expect(await here.poll(100)).toEqual([]);
    return here.assignment()[0]?.position === 2;
  });
});
