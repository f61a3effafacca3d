import {
  AppendReply,
  AppendRequest,
  BrokerDefinition,
  ControllerDefinition,
  KafkaCall,
  MetadataUpdate,
} from "@moldau/contracts";
import { once } from "node:events";
import { connect, type LookupFunction } from "node:net";
import { Worker } from "node:worker_threads";
import { simulateDelay, until, useStallFreeTime } from "@moldau/e2e-support";
import { createPeers, type OwnedPeers, type PeersOptions } from "./peers";
import { createServiceRegistry, type LocalServices } from "./registry";
import { startRpcServer, type RpcServerOptions } from "./server";
import type { CallContext, RpcAddress } from "./service";
import { type Relay, type RelayOptions, startRelay } from "./testing/relay";
import { broker, context, controller } from "./testing/services";

useStallFreeTime();

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

async function serve(services: LocalServices, options: Partial<RpcServerOptions> = {}): Promise<number> {
  const server = await startRpcServer({ host: "127.0.0.1", port: 0, services, ...options });
  closing.push(() => server.stop(0));
  return server.port;
}

async function relayTo(port: number, options: RelayOptions = {}): Promise<Relay> {
  const relay = await startRelay(port, options);
  closing.push(() => relay.close());
  return relay;
}

function peersAt(address: RpcAddress, options: Partial<PeersOptions> = {}): OwnedPeers {
  const peers = createPeers({
    nodeId: 77,
    localNode: () => undefined,
    addressOf: () => address,
    controllers: [{ id: 201, ...address }],
    ...options,
  });
  closing.push(() => peers.close());
  return peers;
}

const host = "127.0.0.1";
const watch = { nodeId: 1, fromOffset: 0, clusterId: "" };
const none = AppendRequest.decode(new Uint8Array());
/** A broker's answer with this many bytes of records. */
function answer(bytes: number): AppendReply {
  const result = AppendReply.decode(Uint8Array.of(0x0a, 0)).partitions[0]!;
  return { partitions: [{ ...result, errorMessage: "x".repeat(bytes) }] };
}
function request(bytes: number): AppendRequest {
  const records = new Uint8Array(bytes);
  return {
    ...none,
    partitions: [{ topicId: "t", partition: 0, leaderEpoch: 0, ownerEpoch: -1, claimOffset: -1, records }],
  };
}
function answering(append: () => AppendReply = () => answer(0)): LocalServices {
  const services = createServiceRegistry();
  services.offer(BrokerDefinition, broker({ append: () => Promise.resolve(append()) }));
  return services;
}

async function reached(peers: OwnedPeers): Promise<void> {
  for (;;) {
    const failure = await peers
      .broker(1)
      .append(none, context())
      .then(
        () => undefined,
        (error: Error) => error,
      );
    if (failure === undefined) return;
    expect(failure).toMatchObject({ name: "PeerUnavailable" });
  }
}

it("a peer that died after accepting the connection is reached over a new one when it is back", async () => {
  const relay = await relayTo(await serve(answering()), { deadConnections: 1 });
  const peers = peersAt({ host, port: relay.port }, { connectTimeoutMs: 200 });
  const failure = await peers
    .broker(1)
    .append(none, context())
    .catch((error: Error) => error.message);
  expect(failure).toMatch(
    /no connection within 200 ms|the connection was not established within 200 ms \(socket\.connection/,
  );
  await reached(peers);
});

it("an attempt at a machine that accepts no connections times out, and a later one succeeds", async () => {
  const port = await serve(answering());
  // The kernel drops new connections because the accept queue is full and the process does not accept any.
  const machine = new Worker(
    `const { parentPort, workerData } = require("node:worker_threads");
     const net = require("node:net");
     const server = net.createServer((near) => {
       const far = net.connect(workerData, "127.0.0.1").on("error", () => near.destroy());
       near.on("error", () => far.destroy());
       near.pipe(far).pipe(near);
     });
     server.listen({ host: "127.0.0.1", port: 0, backlog: 1 }, () => parentPort.postMessage(server.address().port));
     parentPort.on("message", (sleeping) => {
       Atomics.store(sleeping, 0, 1);
       Atomics.wait(sleeping, 1, 0);
     });`,
    { eval: true, workerData: port },
  );
  closing.push(() => machine.terminate());
  const [door] = (await once(machine, "message")) as [number];
  const sleeping = new Int32Array(new SharedArrayBuffer(8));
  machine.postMessage(sleeping);
  await until("the machine to stand still", () => sleeping[0] === 1);
  const queued = [1, 2, 3].map(() => connect(door, host).on("error", () => undefined));
  await until("a full queue", () => queued.filter(({ connecting }) => !connecting).length >= 2);
  closing.push(() => queued.forEach((socket) => socket.destroy()));

  const peers = peersAt({ host, port: door }, { connectTimeoutMs: 300 });
  let failure = "";
  while (!failure.includes("the connection was not established within 300 ms (socket.connection.setup.timeout.ms)")) {
    failure = await peers
      .broker(1)
      .append(none, context())
      .then(
        () => "reached",
        (error: Error) => error.message,
      );
    expect(failure).not.toBe("reached");
  }
  Atomics.store(sleeping, 1, 1);
  Atomics.notify(sleeping, 1);
  await reached(peers);
});

it("a name is resolved for every connection, so that a peer that has moved is found", async () => {
  const old = await relayTo(await serve(answering(() => answer(1))));
  const services = answering(() => answer(2));
  const moved = await startRpcServer({ host: "127.0.0.2", port: old.port, services });
  closing.push(() => moved.stop(0));
  let address = host;
  const lookup: LookupFunction = (_, options, done) =>
    options.all === true ? done(null, [{ address, family: 4 }]) : done(null, address, 4);
  const peers = peersAt({ host: "broker-1.test", port: old.port }, { lookup, silenceMs: 500, connectTimeoutMs: 500 });
  const ask = async (): Promise<number> =>
    (await peers.broker(1).append(none, context())).partitions[0]!.errorMessage.length;
  expect(await ask()).toBe(1);
  address = "127.0.0.2";
  old.cut();
  await reached(peers);
  expect(await ask()).toBe(2);
});

it("over a slow link, arriving bytes are a sign of life: long answers, requests and updates arrive", async () => {
  const silence = { silenceMs: 2500 };
  const bytes = 3_000_000;
  const rate = 600_000;
  const slow = async (services: LocalServices, rates: RelayOptions): Promise<OwnedPeers> =>
    peersAt({ host, port: (await relayTo(await serve(services, silence), rates)).port }, silence);
  const patient = context({ deadlineMs: 60_000 });

  async function longAnswer(): Promise<void> {
    const peers = await slow(
      answering(() => answer(bytes)),
      { backRate: rate },
    );
    const states: string[] = [];
    peers.onPeer(({ state }) => states.push(state));
    const long = peers.broker(1).append(none, patient);
    await until("the connection", () => states.length > 0);
    // The first answer of another service arrives behind the data.
    const behind = peers.coordinator(1).handle(KafkaCall.decode(new Uint8Array()), patient);
    await expect(behind).rejects.toThrow("does not implement");
    expect((await long).partitions[0]!.errorMessage).toHaveLength(bytes);
    expect(states).not.toContain("silent");
  }

  async function longRequest(): Promise<void> {
    const peers = await slow(answering(), { thereRate: rate });
    await peers.broker(1).append(request(bytes), patient);
  }

  async function longUpdate(): Promise<void> {
    const services = createServiceRegistry();
    const update = { ...MetadataUpdate.decode(new Uint8Array()), records: [new Uint8Array(bytes)] };
    services.offer(
      ControllerDefinition,
      controller({
        async *watchMetadata() {
          yield update;
        },
      }),
    );
    const peers = await slow(services, { backRate: rate });
    let heard = 0;
    const call: CallContext = { ...context({ deadlineMs: 0 }), onData: () => heard++ };
    for await (const { records } of peers.controller().watchMetadata(watch, call)) {
      expect(records[0]).toHaveLength(bytes);
    }
    expect(heard).toBeGreaterThan(2);
  }

  await Promise.all([longAnswer(), longRequest(), longUpdate()]);
});

it("a message that is too long for the peer fails alone; other calls on the connection continue", async () => {
  let end!: (reply: AppendReply) => void;
  const services = createServiceRegistry();
  services.offer(
    BrokerDefinition,
    broker({
      append: ({ timeoutMs }) =>
        timeoutMs === 1 ? new Promise((resolve) => (end = resolve)) : Promise.resolve(answer(timeoutMs)),
    }),
  );
  const maxMessageBytes = 1_000_000;
  const port = await serve(services, { maxMessageBytes });
  const peers = peersAt({ host, port }, { maxMessageBytes });
  const stub = peers.broker(1);
  const underWay = stub.append({ ...none, timeoutMs: 1 }, context());
  await stub.append(request(900_000), context());
  await expect(stub.append(request(1_000_000), context())).rejects.toThrow(/socket\.request\.max\.bytes/);
  await expect(stub.append({ ...none, timeoutMs: 1_000_000 }, context())).rejects.toThrow(/fetch\.max\.bytes/);
  end(answer(3));
  expect((await underWay).partitions[0]!.errorMessage).toHaveLength(3);
});

it("a stream may have a deadline beyond gRPC's maximum", async () => {
  const services = createServiceRegistry();
  services.offer(
    ControllerDefinition,
    controller({
      async *watchMetadata() {
        await simulateDelay(100);
        yield MetadataUpdate.decode(new Uint8Array());
      },
    }),
  );
  const peers = peersAt({ host, port: await serve(services) });
  for (const deadlineMs of [2 ** 31 - 1, 2 ** 31 + 1000, Infinity]) {
    const updates = peers.controller().watchMetadata(watch, context({ deadlineMs }));
    let count = 0;
    for await (const update of updates) count += update.records.length + 1;
    expect(count).toBe(1);
  }
});
