import { randomBytes } from "node:crypto";
import { loadApiServer, RemoteCluster } from "@moldau/cluster-api";
import type { TestCluster, TestClusterOptions } from "../api";
import { LocalControl } from "../local-control";
import { testClusterOf } from "../test-cluster";
import { connectTo } from "./connect-cluster";
import { SHARED_VARIABLE, type SharedAddress } from "./shared-address";

/**
 * Returns the `globalSetup` function for Jest or Vitest. It starts one cluster for the whole run, in child processes,
 * and calls `prepare` with it. Tests reach the cluster with `connectCluster`. It ends with the test runner, so no
 * teardown file is needed.
 */
export function globalSetup(
  options: TestClusterOptions = {},
  prepare?: (cluster: TestCluster) => Promise<void>,
): () => Promise<() => Promise<void>> {
  let stopPrevious: (() => Promise<void>) | undefined;
  return async () => {
    if (options.mode === "embedded") throw new Error('a shared cluster needs the mode "child" or "split"');
    // In watch mode, Jest runs the setup again without ending the process.
    await stopPrevious?.();
    const control = await LocalControl.start(
      { ...options, mode: options.mode ?? "child" },
      { keepsProcessAlive: false },
    );
    const authorization = `Bearer ${randomBytes(24).toString("base64url")}`;
    let listener: { close(graceMs: number): Promise<void> } | undefined;
    const stop = async (): Promise<void> => {
      delete process.env[SHARED_VARIABLE];
      await listener?.close(0);
      await control.stop();
    };
    try {
      const { listenForOperations } = await loadApiServer();
      const served = Promise.withResolvers<RemoteCluster>();
      const api = { host: "127.0.0.1", port: 0, authorization, keepsProcessAlive: false };
      const { url } = (listener = await listenForOperations(api, served.promise));
      served.resolve(new RemoteCluster(testClusterOf(control.facts, control), url));
      const address: SharedAddress = { url, authorization, facts: control.facts };
      process.env[SHARED_VARIABLE] = JSON.stringify(address);
      const cluster = connectTo(address);
      try {
        await prepare?.(cluster);
      } finally {
        await cluster.stop();
      }
    } catch (error) {
      await stop();
      throw error;
    }
    return (stopPrevious = stop);
  };
}
