import type { TestCluster, TestClusterOptions } from "./api";
import { LocalControl } from "./local-control";
import { testClusterOf } from "./test-cluster";

/**
 * Starts a cluster for a test, with a temporary data directory, a free port, few partitions for group offsets, and no
 * delay before a group's first rebalance. Messages between the roles are encoded and decoded (unless `direct` is set),
 * so that a test cannot pass with a message that cannot be sent over a network.
 */
export async function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const control = await LocalControl.start(options, { keepsProcessAlive: true });
  return testClusterOf(control.facts, control);
}
