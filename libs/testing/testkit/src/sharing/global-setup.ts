import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import type { TestCluster, TestClusterOptions } from "../api";
import { LocalControl } from "../local-control";
import { type Call, carryOut } from "../processes/calls";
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
    const server = createServer((request, response) => {
      if (request.headers.authorization === authorization) void respond(control, request, response);
      else response.writeHead(401, { connection: "close" }).end();
    });
    const stop = async (): Promise<void> => {
      delete process.env[SHARED_VARIABLE];
      server.close();
      await control.stop();
    };
    try {
      await once(server.listen(0, "127.0.0.1").unref(), "listening");
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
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

async function respond(control: LocalControl, request: IncomingMessage, response: ServerResponse): Promise<void> {
  try {
    response.end(JSON.stringify(await carryOut(control, (await json(request)) as Call)));
  } catch {
    // The test's process ended in the middle of its request.
    response.destroy();
  }
}
