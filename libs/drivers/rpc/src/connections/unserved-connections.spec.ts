import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { until } from "@moldau/e2e-support";
import { createServiceRegistry } from "../registry";
import { closedGate } from "../server";
import { noContext } from "../service";
import { peersTo, serve } from "../testing/served-peers";

it("tells a node that a peer keeps closing its plaintext connections", async () => {
  const { port } = await serve(createServiceRegistry(), 0, { gate: closedGate("a certificate is required") });
  const reasons: string[] = [];
  const peers = peersTo({ 2: port }, { onRefused: ({ reason }) => reasons.push(reason) });
  await until("the rejection is reported", async () => {
    await expect(peers.node(2).report({ part: "" }, noContext)).rejects.toThrow();
    return reasons.length > 0;
  });
  expect(reasons[0]).toContain("give this node a certificate");
});

it("closes the oldest silent connection of a shared port when there are too many", async () => {
  const others = jest.fn();
  const { port } = await serve(createServiceRegistry(), 0, { others, idleMs: Infinity });
  const sockets: Socket[] = [];
  for (let i = 0; i <= 1_024; i++) {
    sockets.push(connect(port, "127.0.0.1").resume());
    await once(sockets[i]!, "connect");
  }
  await until("one is closed", () => sockets[0]!.closed);
  expect([sockets.filter(({ closed }) => closed).length, others.mock.calls]).toEqual([1, []]);
  for (const socket of sockets) socket.destroy();
});
