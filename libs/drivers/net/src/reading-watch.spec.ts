import { until } from "@moldau/e2e-support";
import { systemCalls } from "./system-calls";
import { Client, nextSweep, serve } from "./testing/serve";

async function respond(bytes: number, reads: boolean) {
  const onStopped = jest.fn(() => true);
  const { port, server } = await serve({
    sweepMs: 20,
    handle: (_frame, connection) => {
      // A client that reads is watched once it has, since this process may be too busy to read in time.
      if (!reads) connection.watchReading!(onStopped);
      return Promise.resolve([new Uint8Array(bytes)]);
    },
  });
  const client = new Client(port, reads);
  client.send("fetch");
  return { client, server, onStopped };
}

// The kernel usually accepts the smaller response at once.
it.each(systemCalls() ? [1e6, 20e6] : [20e6])("notices a client that does not read %d bytes, once", async (bytes) => {
  const { server, onStopped } = await respond(bytes, false);
  await until("the notice", () => onStopped.mock.calls.length > 0);
  await nextSweep(server);
  expect(onStopped).toHaveBeenCalledTimes(1);
});

it("is quiet about a client that has read its response, and then idles", async () => {
  const { client, server, onStopped } = await respond(1e6, true);
  await until("the response", () => client.frames.length === 1);
  // The client's kernel may delay its last acknowledgement, but not beyond its next request.
  client.socket.write(Buffer.alloc(1));
  await nextSweep(server);
  for (const connection of server.connections) connection.watchReading!(onStopped);
  for (let i = 0; i < 3; i++) await nextSweep(server);
  expect(onStopped).not.toHaveBeenCalled();
});
