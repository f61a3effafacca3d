import type { Admin } from "@moldau/client";
import { saveThrottles } from "./replication-throttle";

it("puts back an operator's own rate, and does not pin one that was inherited", async () => {
  const name = "leader.replication.throttled.rate";
  const written: Record<string, unknown> = {};
  const admin = {
    describeConfigs: async (resource: { name: string }) => [
      { name, value: "7", source: resource.name === "1" ? 2 : 3 },
    ],
    alterConfigs: async (resource: { name: string }, values: object) => void (written[resource.name] = values),
  };
  const restore = await saveThrottles(admin as unknown as Admin, [
    { topic: "t", partition: 0, sources: [1], destinations: [2] },
  ]);
  await restore();
  expect(written).toMatchObject({
    1: { [name]: "7" },
    2: { [name]: null },
    t: { "leader.replication.throttled.replicas": null },
  });
});
