import type { NodeHeartbeatRequest } from "@moldau/contracts";
import type { ControlSettings } from "@moldau/control";
import { applyRecords, ConfigResourceType, imageOf, record } from "@moldau/metadata";
import { minIsrRecords } from "./follow-min-isr";

const cluster = { resourceType: ConfigResourceType.BROKER, resourceName: "", name: "min.insync.replicas" };

/** The stored value afterwards. Each broker reports its file's value, or 0; `old` runs release 0.7, and `silent` has not been heard. */
function storedAfter(stored: string | undefined, ...brokers: (number | "old" | "silent")[]): string | undefined {
  const nodes = brokers.flatMap((_, brokerId) => [
    record("RegisterBrokerRecord", {
      brokerId,
      incarnationId: "A".repeat(22),
      brokerEpoch: 7,
      endPoints: [],
      rack: null,
      fenced: false,
      inControlledShutdown: false,
      logDirs: [],
    }),
    record("NodeRolesRecord", { nodeId: brokerId, roles: ["broker"] }),
  ]);
  const elr = record("FeatureLevelRecord", { name: "eligible.leader.replicas.version", featureLevel: 1 });
  const image = imageOf([elr, ...nodes, record("ConfigRecord", { ...cluster, value: stored ?? null })], {
    offset: 0,
    epoch: 1,
  });
  const records = minIsrRecords(image, { topicDefaults: new Map() } as unknown as ControlSettings, (nodeId) => {
    const report = brokers[nodeId];
    const heartbeat = {
      nodeEpoch: image.brokers.get(nodeId)!.epoch,
      configuredMinIsr: report === "old" ? undefined : report,
    };
    return report === "silent" ? undefined : (heartbeat as NodeHeartbeatRequest);
  });
  return applyRecords(image, records, image).image.configs(ConfigResourceType.BROKER, "").get(cluster.name);
}

it("keeps the minimum of release 0.7 until every broker is known to derive it from the replicas", () => {
  expect([storedAfter("1", 0, "old"), storedAfter("1", 0, "silent"), storedAfter("1", 0, 0)]).toEqual([
    "1",
    "1",
    undefined,
  ]);
});

it("stores it again when a broker is rolled back", () => {
  expect(storedAfter(undefined, 0, "old")).toBe("1");
});

it("stores a value that only the brokers' files have", () => {
  expect(storedAfter("1", 0, 3)).toBe("3");
});
