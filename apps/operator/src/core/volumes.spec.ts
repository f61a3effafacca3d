import { clusterWith, NOW, observe, textOf } from "./testing/observations";
import { decideVolumes } from "./volumes";

const next = (options: Parameters<typeof observe>[2], pods = ["", "", ""]) =>
  textOf(decideVolumes(observe("broker", pods, options)));

it("grows smaller claims while the cluster is down, and ignores larger ones", () => {
  const claims = [{ storage: "1G" }, { storage: "1073741824" }, { storage: "0.5Ti" }];
  expect(next({ claims, cluster: new Error() })).toBe("patch data-broker-0");
});

it("replaces one disk at a time, and never a possible last copy", () => {
  const request = { replace: "true" } as const;
  const claims = [request, request, {}];
  expect(next({ claims })).toBe("delete data-broker-0");
  expect(next({ claims: [{ deletionTimestamp: NOW }, request, {}] })).toMatch(/broker-0 is being replaced first/);
  expect(next({ claims, cluster: clusterWith({ isr: [1] }) })).toMatch(/last copy/);
  expect(next({ claims, cluster: clusterWith({ leader: -1, isr: [2] }) })).toMatch(/last copy/);
  const single = clusterWith({}, { voters: [{ id: 1001, lastCaughtUpTimestamp: 1 }] });
  expect(textOf(decideVolumes(observe("controller", [""], { claims, cluster: single })))).toMatch(/^wait/);
});

it("deletes a removed broker's claim only if it is unmounted, empty, unregistered and of this cluster", () => {
  const claims = [{}, {}, {}, {}];
  const registered = clusterWith({}, { nodes: [{ nodeId: 4, roles: ["broker"], state: "down" }] });
  expect(next({ claims })).toBe("delete data-broker-3");
  expect(next({ claims }, ["", "", "", "stopping"])).toBe("nothing");
  expect(next({ claims: claims.with(3, { clusterId: "" }) })).toBe("nothing");
  for (const cluster of [
    registered,
    clusterWith({ replicas: [4] }),
    clusterWith({}, { clusterId: "new" }),
    new Error(),
  ])
    expect(next({ claims, cluster })).toMatch(/^wait/);
});
