import { type ClusterShape, planTopology } from "@moldau/host";
import { checkAdminPort } from "./admin-port";

const shape: ClusterShape = {
  split: false,
  controllers: 1,
  brokers: 3,
  coordinators: 1,
  gateways: 1,
  advertise: "self",
  dataDir: "data",
  port: 9092,
  overrides: new Map(),
};

it.each([
  [9094, {}, "--admin-port 9094: broker 3 of this cluster uses that port"],
  [9095, {}, undefined],
  [9095, { advertise: "ports", split: true }, "gateway 301"],
  [9193, { advertise: "ports", split: true }, "gateway 301"],
  [0, { port: 0 }, undefined],
] as const)("admin port %i with %j", (adminPort, options, refusal) => {
  const check = () => checkAdminPort(adminPort, planTopology({ ...shape, ...options }));
  if (refusal === undefined) expect(check).not.toThrow();
  else expect(check).toThrow(refusal);
});
