import dns from "node:dns";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { eventually, freePort, simulateDelay } from "@moldau/e2e-support";
import { startCluster } from "@moldau/testkit";

/** ApiVersions 0 with correlation id 7. */
const request = Buffer.from([0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 7, 255, 255]);

async function connected(port: number): Promise<Socket> {
  const socket = connect({ host: "127.0.0.1", port });
  await once(socket, "connect");
  return socket;
}

it("a client that comes while other listeners are being opened gets its answer", async () => {
  const { lookup } = dns;
  let finishLookups!: () => void;
  const lookupsHeld = new Promise<void>((resolve) => (finishLookups = resolve));
  jest.spyOn(dns, "lookup").mockImplementation(((host: string, ...rest: unknown[]) => {
    const look = () => (lookup as (...args: unknown[]) => void)(host, ...rest);
    if (host === "localhost") void lookupsHeld.then(look);
    else look();
  }) as typeof lookup);
  const port = await freePort();
  const starting = startCluster({
    config: {
      listeners: `PLAINTEXT://127.0.0.1:${port},SECOND://localhost:0`,
      "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SECOND:PLAINTEXT",
    },
  });
  const socket = await eventually(() => connected(port));
  socket.write(request);
  void simulateDelay(100).then(finishLookups);
  const [answer] = (await once(socket, "data")) as [Buffer];
  expect(answer.readInt32BE(4)).toBe(7);
  socket.destroy();
  await (await starting).stop();
});
