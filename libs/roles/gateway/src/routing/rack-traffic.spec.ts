import type { RoleContext } from "@moldau/host";
import { RackTraffic } from "./rack-traffic";

it.each([
  ["a", "a", "same"],
  ["a", "b", "other"],
  ["a", null, "unknown"],
  ["", "a", "unknown"],
])("a gateway in rack %j counts a broker in rack %j as %s", (own, rack, label) => {
  const traffic = new RackTraffic({
    config: { string: () => own },
    observer: { image: { brokers: new Map([[1, { rack }]]) } },
    telemetry: { metrics: { counter: () => ({ cell: (...labels: string[]) => labels }) } },
  } as unknown as RoleContext<"gateway">);
  expect(traffic.with(1)).toEqual({ produce: ["produce", label], fetch: ["fetch", label] });
});
