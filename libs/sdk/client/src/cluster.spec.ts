import type { Socket } from "node:net";
import { readMetadataRequest, writeMetadataResponse } from "@moldau/protocol";
import { calls } from "./calls";
import { Cluster } from "./cluster";
import { serve, startScriptedNode } from "./testing/scripted-node";

afterEach(() => jest.restoreAllMocks());

/** A client whose only connection has not been used for a minute. */
async function afterRest() {
  const node = await startScriptedNode([serve(calls.metadata, readMetadataRequest, writeMetadataResponse, () => ({}))]);
  // No request of this spec ends by this limit.
  const cluster = new Cluster({ bootstrap: [`127.0.0.1:${node.port}`], timeoutMs: 3_600_000 });
  await cluster.metadata([]);
  const now = performance.now.bind(performance);
  jest.spyOn(performance, "now").mockImplementation(() => now() + 60_000);
  node.seen.length = 0;
  const socket: Socket = [...node.sockets][0]!;
  return { node, cluster, socket, close: () => cluster.close().then(() => node.close()) };
}

it("a connection that has rested is probed once, and used again", async () => {
  const { node, cluster, close } = await afterRest();
  await Promise.all([cluster.metadata(["a"]), cluster.metadata(["b"])]);
  await cluster.metadata([]);
  expect([node.seen, node.sockets.size]).toEqual([[18, 3, 3, 3], 1]);
  await close();
});

it("a connection that was dropped without a word is replaced, and no request waits for its own time limit", async () => {
  const { node, cluster, socket, close } = await afterRest();
  socket.removeAllListeners("data");
  await cluster.retry(() => cluster.metadata([]));
  expect(node.seen).toEqual([18, 3]);
  await close();
});
