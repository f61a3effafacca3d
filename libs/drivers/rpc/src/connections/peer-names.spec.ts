import { NodeDefinition } from "@moldau/contracts";
import { createServiceRegistry } from "../registry";
import { noContext, type Service } from "../service";
import { peersTo, serve } from "../testing/served-peers";
import { createLookup, type LookupFailure } from "./lookup";

/** A name server that knows every name as the loopback address, until `errorCode` is set. */
function nameServer() {
  const server = { errorCode: undefined as string | undefined, asked: [] as string[], failures: [] as LookupFailure[] };
  const lookup = createLookup(
    (host, _, done) => {
      const { errorCode: code } = server;
      server.asked.push(host);
      queueMicrotask(() =>
        code ? done(Object.assign(new Error(code), { code }), []) : done(null, [{ address: "127.0.0.1", family: 4 }]),
      );
    },
    (failure) => server.failures.push(failure),
  );
  return { server, lookup };
}

afterEach(() => jest.useRealTimers());

it.each(["configured", "learned", "registered"])(
  "reaches a %s node for the first time while the name server is down",
  async (source) => {
    const services = createServiceRegistry();
    const report = () => Promise.resolve({ report: "reached" });
    services.offer(NodeDefinition, { report } as unknown as Service<typeof NodeDefinition>);
    const node = { id: 2, host: "node-2.test", port: (await serve(services)).port };
    const { server, lookup } = nameServer();
    const controllers = source === "configured" ? [node] : [];
    const peers = peersTo({}, { lookup, controllers, addressOf: () => (source === "registered" ? node : undefined) });
    if (source === "learned") peers.learnControllers!([node]);
    if (source === "registered") peers.resolveNames([2]);
    await new Promise(setImmediate);

    server.errorCode = "EAI_AGAIN";
    expect(await peers.node(2).report({ part: "" }, noContext)).toEqual({ report: "reached" });
    expect(server.failures).toEqual([{ host: "node-2.test", reason: "EAI_AGAIN", usesKnownAddresses: true }]);
  },
);

it("repeats the lookup of a name that does not exist yet, reports it once, and looks up no IP address", async () => {
  jest.useFakeTimers({ now: 0 });
  const { server, lookup } = nameServer();
  server.errorCode = "ENOTFOUND";
  const controllers = ["node-1.test", "10.0.0.2"].map((host, id) => ({ id, host, port: 1 }));
  peersTo({}, { lookup, controllers });
  await jest.advanceTimersByTimeAsync(6_000);
  server.errorCode = undefined;
  await jest.advanceTimersByTimeAsync(30_000);
  expect(server.asked).toEqual(["node-1.test", "node-1.test", "node-1.test"]);
  expect(server.failures).toEqual([{ host: "node-1.test", reason: "ENOTFOUND", usesKnownAddresses: false }]);
});
