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
  },
);

it("repeats the lookup of a name that does not exist yet, without reporting it, and looks up no IP address", async () => {
  jest.useFakeTimers({ now: 0 });
  const { server, lookup } = nameServer();
  server.errorCode = "ENOTFOUND";
  const controllers = ["node-1.test", "10.0.0.2"].map((host, id) => ({ id, host, port: 1 }));
  peersTo({}, { lookup, controllers });
  await jest.advanceTimersByTimeAsync(6_000);
  server.errorCode = undefined;
  await jest.advanceTimersByTimeAsync(30_000);
  expect(server.asked).toEqual(["node-1.test", "node-1.test", "node-1.test"]);
  expect(server.failures).toEqual([]);
});

it.each([
  ["ENOTFOUND", false],
  ["EAI_AGAIN", true],
])("reports a name once if its lookups keep failing with %s", async (reason, usesKnownAddresses) => {
  jest.useFakeTimers({ now: 0 });
  const { server, lookup } = nameServer();
  peersTo({}, { lookup, controllers: [{ id: 1, host: "node-1.test", port: 1 }] });
  await jest.advanceTimersByTimeAsync(1_000);
  server.errorCode = reason;
  await jest.advanceTimersByTimeAsync(300_000);
  expect(server.failures).toEqual([{ host: "node-1.test", reason, usesKnownAddresses }]);
});

it("does not report a name whose lookup is slow and succeeds", async () => {
  jest.useFakeTimers({ now: 0 });
  const onFailure = jest.fn();
  const slow = jest.fn((done: () => void) => void setTimeout(done, 40_000));
  const lookup = createLookup((_host, _, done) => slow(() => done(null, [{ address: "::1", family: 6 }])), onFailure);
  peersTo({}, { lookup, controllers: [{ id: 1, host: "localhost", port: 1 }] });
  await jest.advanceTimersByTimeAsync(300_000);
  expect(slow).toHaveBeenCalled();
  expect(onFailure).not.toHaveBeenCalled();
});
