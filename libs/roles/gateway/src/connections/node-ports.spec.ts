import { remedied, until } from "@moldau/e2e-support";
import { createTestTelemetry } from "@moldau/telemetry";
import { NodePorts } from "./node-ports";

it("a port that is taken is opened as soon as it is free", async () => {
  const free = new Set([9093]);
  const opened: number[] = [];
  const listen = (port: number): Promise<number> => {
    if (!free.has(port)) return Promise.reject(new Error(`port ${port} is taken`));
    opened.push(port);
    return Promise.resolve(port);
  };
  let taken: number[] = [];
  const ports = new NodePorts(
    9092,
    listen,
    () => Promise.resolve(),
    createTestTelemetry().log,
    (ids) => (taken = ids),
  );
  ports.follow([1, 2].map((nodeId) => ({ nodeId, portOffset: nodeId })));
  await until("a port is open", () => ports.missing([1, 2]).length < 2);
  expect(ports.missing([1, 2])).toEqual(["port 9094 of node 2 is not open"]);
  expect([taken, ports.findings(7)]).toMatchObject([
    [2],
    [{ message: expect.stringContaining("port 9094 of node 2") }],
  ]);
  await remedied(
    "gateway-port-unavailable",
    () => ports.findings(7),
    () => free.add(9094),
  );
  await until(() => ports.missing([1, 2]).length === 0);
  expect([taken, ports.findings(7)]).toEqual([[], []]);
  expect(opened).toEqual([9093, 9094]);
  expect([ports.nodeAt(9092), ports.nodeAt(9094)]).toEqual([undefined, 2]);
  ports.follow([{ nodeId: 57_001, portOffset: 2 }]);
  await until(() => ports.missing([57_001]).length === 0);
  expect([ports.nodeAt(9093), ports.nodeAt(9094)]).toEqual([undefined, 57_001]);
  ports.stop();
});
