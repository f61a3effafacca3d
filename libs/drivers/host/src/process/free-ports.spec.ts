import { createServer } from "node:net";
import { once } from "node:events";
import { freePort } from "@moldau/e2e-support";
import { chooseFreePorts, portsOf } from "./free-ports";
import type { ClusterShape } from "../topology";

const shape: ClusterShape = {
  split: true,
  controllers: 3,
  brokers: 2,
  coordinators: 2,
  gateways: 2,
  dataDir: "/d",
  port: 0,
  advertise: "ports",
  overrides: new Map(),
};

it("lists every port of a cluster: for clients, for the other roles, and a gateway's for each node", () => {
  expect(portsOf({ ...shape, port: 9092, controllers: 1, gateways: 1, coordinators: 1 }).sort((a, b) => a - b)).toEqual(
    [9092, 9093, 9094, 9193, 9293, 9393, 19_093, 19_094, 19_193, 19_293],
  );
  expect(portsOf({ ...shape, port: 9092, split: false, controllers: 1, advertise: "self" })).toEqual([9092, 9093]);
});

it("chooses them outside the range of outgoing connections", async () => {
  for (let i = 0; i < 50; i++) {
    const ports = portsOf(await chooseFreePorts(shape));
    expect(Math.min(...ports)).toBeGreaterThan(1024);
    expect(Math.max(...ports)).toBeLessThan(32_768);
  }
});

it("skips a range in which a port of another role is in use", async () => {
  const takenPort = await freePort();
  const firstPort = takenPort - 10_001;
  expect(portsOf({ ...shape, advertise: "self", port: firstPort })).toContain(takenPort);
  // The first attempt begins at `firstPort`, within the range from 10,000 to 22,000.
  const random = jest.spyOn(Math, "random").mockReturnValueOnce((firstPort + 0.5 - 10_000) / 12_000);
  const taken = createServer().listen(takenPort, "127.0.0.1");
  await once(taken, "listening");
  try {
    expect(portsOf(await chooseFreePorts({ ...shape, advertise: "self" }))).not.toContain(takenPort);
    // Without a second attempt, the first one would not have included the port.
    expect(random.mock.calls.length).toBeGreaterThan(1);
  } finally {
    taken.close();
    random.mockRestore();
  }
});

it("keeps a port that the user chose", async () => {
  expect((await chooseFreePorts({ ...shape, port: 1 })).port).toBe(1);
});
