import type { TestCluster } from "../api";
import type { ClusterControl } from "../control";
import { type Outcome, resultOf } from "../processes/calls";
import { requestJson } from "../request-json";
import { testClusterOf } from "../test-cluster";
import { SHARED_VARIABLE, type SharedAddress } from "./shared-address";

/** Returns the cluster that `globalSetup` has started. Its `stop()` leaves the cluster running for other test files. */
export function connectCluster(): TestCluster {
  const address = process.env[SHARED_VARIABLE];
  if (address === undefined) {
    throw new Error(
      "no shared cluster is running; " +
        "export globalSetup() from the file that the test runner's globalSetup option names, or call startCluster()",
    );
  }
  return connectTo(JSON.parse(address) as SharedAddress);
}

export function connectTo({ url, authorization, facts }: SharedAddress): TestCluster {
  const remote =
    <T>(method: keyof ClusterControl) =>
    async (...args: unknown[]): Promise<T> =>
      resultOf(await requestJson<Outcome>(url, { method: "POST", authorization, body: { method, args } }));
  return testClusterOf(facts, {
    stopNode: remote("stopNode"),
    startNode: remote("startNode"),
    restartNode: remote("restartNode"),
    addFault: remote("addFault"),
    removeFault: remote("removeFault"),
    cutConnections: remote("cutConnections"),
    recover: remote("recover"),
    advertiseExternally: remote("advertiseExternally"),
    unsettledReason: remote("unsettledReason"),
    metrics: remote("metrics"),
    restart: remote("restart"),
    stop: () => Promise.resolve(),
  });
}
