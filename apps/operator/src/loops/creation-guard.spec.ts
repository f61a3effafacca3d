import { creationGuardLoops } from "./creation-guard";
import type { Context } from "./loop";

it("forbids a second cluster once a controller is ready, and only once", async () => {
  const topology = { metadata: { name: "kafka-topology" }, data: {} };
  const readyPods = ["kafka-broker-0"];
  const podOf = (name: string) => ({ metadata: { name }, status: { conditions: [{ type: "Ready", status: "True" }] } });
  const patch = jest.fn((_object: object, change: object) => Promise.resolve(Object.assign(topology, change)));
  const api = { get: () => Promise.resolve(topology), list: () => Promise.resolve(readyPods.map(podOf)), patch };
  const settings = { name: "kafka", controllers: 3, sets: [{ name: "kafka-controller", role: "controller" }] };
  const [loop] = creationGuardLoops({ api, settings, report: jest.fn() } as unknown as Context);
  await loop!.pass();
  expect(topology.data).toEqual({});
  readyPods.push("kafka-controller-2");
  await loop!.pass();
  await loop!.pass();
  expect(topology.data).toEqual({ "auto-create-cluster": "false" });
  expect(patch).toHaveBeenCalledTimes(1);
});
