import { AppendReply, BrokerDefinition } from "@moldau/contracts";
import { connect as http2Connect, type Settings } from "node:http2";
import { until, useStallFreeTime } from "@moldau/e2e-support";
import { createServiceRegistry } from "./registry";
import { append, offsetReply, peersTo, serve } from "./testing/served-peers";
import { broker, context } from "./testing/services";

useStallFreeTime();

describe("the server", () => {
  it("has its HTTP/2 windows raised, for each stream and for the connection", async () => {
    const { port } = await serve(createServiceRegistry());
    const session = http2Connect(`http://127.0.0.1:${port}`);
    const settings = await new Promise<Settings>((resolve) => session.once("remoteSettings", resolve));
    expect(settings.initialWindowSize).toBe(16 * 1024 * 1024);
    await until("the connection's window", () => (session.state.remoteWindowSize ?? 0) >= 16 * 1024 * 1024);
    session.destroy();
  });

  it("names host and port when the port is in use", async () => {
    const { port } = await serve(createServiceRegistry());
    await expect(serve(createServiceRegistry(), port)).rejects.toThrow(
      `cannot listen on 127.0.0.1:${port} for the other roles: the port is in use`,
    );
  });

  it("lets calls finish when it stops, and refuses new ones as not sent", async () => {
    const services = createServiceRegistry();
    const [early, reply] = [Promise.withResolvers<AppendReply>(), Promise.withResolvers<AppendReply>()];
    let arrived = 0;
    services.offer(BrokerDefinition, broker({ append: () => (arrived++ === 0 ? early : reply).promise }));
    const server = await serve(services);
    const stub = peersTo({ 1: server.port }).broker(1);
    const first = stub.append(append(new Uint8Array()), context());
    const underWay = stub.append(append(new Uint8Array()), context());
    await until("the calls to arrive", () => arrived === 2);
    const stopped = server.stop(60_000);
    // This reply follows the announcement of the stop, so the caller has received both.
    early.resolve(offsetReply(0));
    await first;
    const late = stub.append(append(new Uint8Array()), context()).catch((error: unknown) => error);
    reply.resolve(offsetReply(1));
    expect((await underWay).partitions[0]!.baseOffset).toBe(1);
    await stopped;
    expect(await late).toMatchObject({ name: "PeerUnavailable", mayHaveBeenSent: false });
    expect(arrived).toBe(2);
  });
});
