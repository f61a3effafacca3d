import {
  AppendReply,
  AppendRequest,
  BrokerDefinition,
  ControllerDefinition,
  KafkaCall,
  MetadataUpdate,
  ReadRequest,
  WatchMetadataRequest,
} from "@moldau/contracts";
import { spawn } from "node:child_process";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { eventually, freePort, quietPeriod, until, useStallFreeTime } from "@moldau/e2e-support";
import { withSerialization } from "@moldau/serialized-peers";
import { createServiceRegistry } from "./registry";
import { type RpcServer } from "./server";
import { PeerUnavailable, RemoteError, type CallContext } from "./service";
import { append, offsetReply, peersTo, serve } from "./testing/served-peers";
import { broker, context, controller } from "./testing/services";

useStallFreeTime();

describe("a node in this process", () => {
  it("is called directly", () => {
    const services = createServiceRegistry();
    const implementation = broker({});
    const peers = peersTo({}, { localNode: (nodeId) => (nodeId === 1 ? services : undefined) });
    const early = peers.broker(1);
    services.offer(BrokerDefinition, implementation);
    expect(peers.broker(1)).toBe(implementation);
    expect(early).not.toBe(implementation);
  });

  it("can be asked for before it offers the service, and called once it does", async () => {
    const services = createServiceRegistry();
    const peers = peersTo({}, { localNode: () => services });
    const early = peers.broker(1);
    await expect(early.append(append(new Uint8Array()), context())).rejects.toMatchObject({
      name: "PeerUnavailable",
      mayHaveBeenSent: false,
    });
    services.offer(BrokerDefinition, broker({ append: () => Promise.resolve(offsetReply(5)) }));
    expect((await early.append(append(new Uint8Array()), context())).partitions[0]!.baseOffset).toBe(5);
  });

  it("refuses a service twice", () => {
    const services = createServiceRegistry();
    services.offer(BrokerDefinition, broker({}));
    expect(() => services.offer(BrokerDefinition, broker({}))).toThrow("offered twice");
  });
});

describe("a node in another process", () => {
  it("answers over the pipe with message, trace context, deadline and the caller's node id", async () => {
    const services = createServiceRegistry();
    const seen: [AppendRequest, CallContext][] = [];
    services.offer(
      BrokerDefinition,
      broker({
        append: (request, call) => {
          seen.push([request, call]);
          return Promise.resolve(offsetReply(2 ** 40));
        },
      }),
    );
    const { port } = await serve(services);
    const peers = peersTo({ 1: port });
    const records = new Uint8Array(3_000_000).fill(9);
    const reply = await peers
      .broker(1)
      .append(append(records), context({ traceparent: "00-a-b-01", deadlineMs: 12_345 }));
    expect(reply.partitions[0]!.baseOffset).toBe(2 ** 40);
    const [request, call] = seen[0]!;
    expect(Buffer.compare(request.partitions[0]!.records, records)).toBe(0);
    expect({ ...call, traceparent: call.traceparent, callerNodeId: call.callerNodeId }).toMatchObject({
      traceparent: "00-a-b-01",
      deadlineMs: 12_345,
      callerNodeId: 77,
    });
  });

  it("calls the implementation in the order of the calls and answers in any order", async () => {
    const services = createServiceRegistry();
    const order: number[] = [];
    const first = Promise.withResolvers<AppendReply>();
    services.offer(
      BrokerDefinition,
      broker({
        append: (request) => {
          const n = request.acks;
          order.push(n);
          return n === 0 ? first.promise : Promise.resolve(offsetReply(n));
        },
      }),
    );
    const { port } = await serve(services);
    const stub = peersTo({ 1: port }).broker(1);
    const calls = Array.from({ length: 500 }, (_, n) =>
      // Sizes differ widely, so that calls would overtake each other if they could.
      stub.append({ ...append(new Uint8Array((n % 7) * 15_000)), acks: n }, context()),
    );
    await Promise.all(calls.slice(1));
    first.resolve(offsetReply(0));
    const replies = await Promise.all(calls);
    expect(order).toEqual(Array.from({ length: 500 }, (_, n) => n));
    expect(replies.map((reply) => reply.partitions[0]!.baseOffset)).toEqual(order);
  });

  it("that throws rejects the call with its message, and serves the next one", async () => {
    const services = createServiceRegistry();
    let calls = 0;
    services.offer(
      BrokerDefinition,
      broker({
        append: () => {
          if (calls++ === 0) throw new TypeError("out of cheese");
          return Promise.resolve(offsetReply(1));
        },
      }),
    );
    const { port } = await serve(services);
    const stub = peersTo({ 1: port }).broker(1);
    const failure = await stub.append(append(new Uint8Array()), context()).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(RemoteError);
    expect(String(failure)).toContain("TypeError: out of cheese");
    expect((await stub.append(append(new Uint8Array()), context())).partitions).toHaveLength(1);
  });

  it("that cannot be reached rejects with PeerUnavailable, certain that nothing was sent", async () => {
    const peers = peersTo({ 1: await freePort() });
    for (let i = 0; i < 3; i++) {
      await expect(peers.broker(1).append(append(new Uint8Array()), context())).rejects.toMatchObject({
        name: "PeerUnavailable",
        mayHaveBeenSent: false,
      });
    }
    await expect(peers.broker(2).append(append(new Uint8Array()), context())).rejects.toThrow("address is not known");
  });

  it("that accepts connections and never answers is given up", async () => {
    const sockets: Socket[] = [];
    const silent = createServer((socket) => sockets.push(socket.on("error", () => undefined)));
    await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
    const { port } = silent.address() as AddressInfo;
    const peers = peersTo({ 1: port }, { connectTimeoutMs: 150, controllers: [{ id: 201, host: "127.0.0.1", port }] });
    const call = peers.broker(1).append(append(new Uint8Array()), context());
    await expect(call).rejects.toMatchObject({ mayHaveBeenSent: false });
    const watch = peers
      .controller()
      .watchMetadata(WatchMetadataRequest.decode(new Uint8Array()), context({ deadlineMs: 0 }));
    await expect(watch[Symbol.asyncIterator]().next()).rejects.toThrow(/(no connection|not established) within 150 ms/);
    peers.close();
    silent.close();
    for (const socket of sockets) socket.destroy();
  });

  it("that does not offer the service rejects", async () => {
    const { port } = await serve(createServiceRegistry());
    await expect(peersTo({ 1: port }).broker(1).append(append(new Uint8Array()), context())).rejects.toBeInstanceOf(
      PeerUnavailable,
    );
  });

  it("that stops fails calls in progress as possibly sent, and is called again when it is back", async () => {
    const services = createServiceRegistry();
    let arrived = 0;
    services.offer(
      BrokerDefinition,
      broker({
        append: () => {
          arrived++;
          return arrived === 1 ? new Promise<AppendReply>(() => undefined) : Promise.resolve(offsetReply(arrived));
        },
      }),
    );
    const first = await serve(services);
    const stub = peersTo({ 1: first.port }).broker(1);
    const underWay = stub.append(append(new Uint8Array()), context());
    const failure = underWay.catch((error: unknown) => error);
    await until("the call to arrive", () => arrived === 1);
    await first.stop(0);
    expect(await failure).toMatchObject({ name: "PeerUnavailable", mayHaveBeenSent: true });

    await expect(stub.append(append(new Uint8Array()), context())).rejects.toMatchObject({ mayHaveBeenSent: false });
    await serve(services, first.port);
    const reply = await eventually(() => stub.append(append(new Uint8Array()), context()));
    expect(reply.partitions[0]!.baseOffset).toBe(2);
  });

  it("that has moved is called at its new address through the same stub", async () => {
    const [a, b] = await Promise.all(
      [10, 20].map((offset) => {
        const services = createServiceRegistry();
        services.offer(BrokerDefinition, broker({ append: () => Promise.resolve(offsetReply(offset)) }));
        return serve(services);
      }),
    );
    const addresses = { 1: a!.port };
    const stub = peersTo(addresses).broker(1);
    expect((await stub.append(append(new Uint8Array()), context())).partitions[0]!.baseOffset).toBe(10);
    addresses[1] = b!.port;
    expect((await stub.append(append(new Uint8Array()), context())).partitions[0]!.baseOffset).toBe(20);
  });
});

it("is noticed by both ends when the network is interrupted", async () => {
  const services = createServiceRegistry();
  let seen: CallContext | undefined;
  services.offer(
    BrokerDefinition,
    broker({
      append: (_, call) => {
        seen = call;
        return new Promise(() => undefined);
      },
    }),
  );
  const silence = { silenceMs: 1000 };
  const server = await serve(services, 0, silence);
  // A relay between the two that can be interrupted without closing the connections.
  const ends: Socket[] = [];
  const wire = createServer((socket) => {
    const on = connect(server.port, "127.0.0.1");
    ends.push(socket, on);
    for (const end of [socket, on]) end.on("error", () => undefined);
    socket.on("data", (bytes) => on.write(bytes));
    on.on("data", (bytes) => socket.write(bytes));
  });
  await new Promise<void>((resolve) => wire.listen(0, "127.0.0.1", resolve));
  const peers = peersTo({ 1: (wire.address() as AddressInfo).port }, silence);
  const failure = peers
    .broker(1)
    .append(append(new Uint8Array()), context({ deadlineMs: 0 }))
    .catch((error: unknown) => error);
  await until("the call to arrive", () => seen !== undefined);
  const { signal } = seen!;
  await quietPeriod(2000); // only pings are exchanged
  expect(signal!.aborted).toBe(false);
  for (const end of ends) end.removeAllListeners("data").on("data", () => undefined);
  expect(await failure).toMatchObject({ name: "PeerUnavailable", mayHaveBeenSent: true });
  await until("the server to notice", () => signal!.aborted);
  for (const end of ends) end.destroy();
  wire.close();
});

describe("giving up", () => {
  it("at the deadline and by the signal, and both abort the implementation's signal", async () => {
    const services = createServiceRegistry();
    const signals: AbortSignal[] = [];
    services.offer(
      BrokerDefinition,
      broker({
        append: (_, call) => {
          signals.push(call.signal!);
          return new Promise(() => undefined);
        },
      }),
    );
    const { port } = await serve(services);
    const stub = peersTo({ 1: port }).broker(1);
    // Connects first, so that the short deadline cannot pass before the request is sent.
    await expect(stub.read(ReadRequest.decode(new Uint8Array()), context())).rejects.toThrow(RemoteError);
    await expect(stub.append(append(new Uint8Array()), context({ deadlineMs: 100 }))).rejects.toMatchObject({
      name: "PeerUnavailable",
      mayHaveBeenSent: true,
    });
    const abort = new AbortController();
    const call = stub.append(append(new Uint8Array()), context({ signal: abort.signal }));
    await until("the second call", () => signals.length === 2);
    abort.abort(new Error("changed my mind"));
    await expect(call).rejects.toThrow("changed my mind");
    await until("both signals", () => signals.every((signal) => signal.aborted));
  });
});

describe("server streams", () => {
  const update = (lastOffset: number, bytes = 0): MetadataUpdate => ({
    ...MetadataUpdate.decode(new Uint8Array()),
    lastOffset,
    records: [new Uint8Array(bytes)],
  });
  const watchRequest = WatchMetadataRequest.decode(new Uint8Array());

  it("deliver in order, stop the implementation when the watcher leaves, and wait for a slow watcher", async () => {
    const services = createServiceRegistry();
    let yielded = 0;
    let signal: AbortSignal | undefined;
    services.offer(
      ControllerDefinition,
      controller({
        async *watchMetadata(_, call) {
          signal = call.signal;
          while (!call.signal!.aborted) yield update(yielded++, 1_000_000);
        },
      }),
    );
    const { port } = await serve(services);
    const peers = peersTo({}, { controllers: [{ id: 201, host: "127.0.0.1", port }] });
    const seen: number[] = [];
    for await (const { lastOffset } of peers.controller().watchMetadata(watchRequest, context({ deadlineMs: 0 }))) {
      seen.push(lastOffset);
      if (seen.length === 1) {
        await quietPeriod(400);
        // 16 MB of window at each end, and what waits before them: far less than an unbounded server would send.
        expect(yielded).toBeLessThan(120);
      }
      if (seen.length === 5) break;
    }
    expect(seen).toEqual([0, 1, 2, 3, 4]);
    await until("the implementation to hear of it", () => signal!.aborted);
  });

  it("go to another voter if one cannot be reached, and end with PeerUnavailable when their voter stops", async () => {
    const services = createServiceRegistry();
    services.offer(
      ControllerDefinition,
      controller({
        async *watchMetadata(_, call) {
          yield update(1);
          await new Promise((resolve) => call.signal!.addEventListener("abort", resolve));
        },
      }),
    );
    const server = await serve(services);
    const controllers = [
      { id: 201, host: "127.0.0.1", port: await freePort() },
      { id: 202, host: "127.0.0.1", port: await freePort() },
      { id: 203, host: "127.0.0.1", port: server.port },
    ];
    const peers = peersTo({}, { controllers, nodeId: 0 });
    const updates = peers
      .controller()
      .watchMetadata(watchRequest, context({ deadlineMs: 0 }))
      [Symbol.asyncIterator]();
    expect((await updates.next()).value).toMatchObject({ lastOffset: 1 });
    await server.stop(0);
    await expect(updates.next()).rejects.toBeInstanceOf(PeerUnavailable);
  });
});

describe("the state of peers", () => {
  it("the server reports callers that connect and callers that end, with their last connection", async () => {
    const services = createServiceRegistry();
    services.offer(BrokerDefinition, broker({ append: () => Promise.resolve(offsetReply(1)) }));
    const { port } = await serve(services);
    const heard: string[] = [];
    services.onCaller(({ nodeId, state }) => heard.push(`${nodeId} ${state}`));
    const [one, other] = [peersTo({ 1: port }), peersTo({ 1: port })];
    await one.broker(1).append(append(new Uint8Array()), context());
    await other.broker(1).append(append(new Uint8Array()), context());
    one.close();
    other.close();
    await until("both events", () => heard.length === 2);
    expect(heard).toEqual(["77 connected", "77 gone"]);
  });

  it("the caller reports a peer that ends, and one that cannot be reached", async () => {
    const services = createServiceRegistry();
    services.offer(BrokerDefinition, broker({ append: () => Promise.resolve(offsetReply(1)) }));
    const server = await serve(services);
    const peers = peersTo({ 1: server.port, 2: await freePort() });
    const heard: string[] = [];
    peers.onPeer(({ nodeId, state }) => heard.push(`${nodeId} ${state}`));
    await peers.broker(1).append(append(new Uint8Array()), context());
    await server.stop(0);
    await until("the end", () => heard.length === 2);
    await expect(peers.broker(2).append(append(new Uint8Array()), context())).rejects.toThrow(PeerUnavailable);
    expect(heard).toEqual(["1 connected", "1 gone", "2 gone"]);
  });

  it("calls to a node that is declared dead reject at once, and the node can be called again", async () => {
    const services = createServiceRegistry();
    let arrived = 0;
    services.offer(
      BrokerDefinition,
      broker({ append: () => (arrived++ === 0 ? new Promise(() => undefined) : Promise.resolve(offsetReply(1))) }),
    );
    const { port } = await serve(services);
    const peers = peersTo({ 1: port, 2: port });
    const heard: string[] = [];
    peers.onPeer(({ nodeId, state }) => heard.push(`${nodeId} ${state}`));
    const waiting = peers.broker(1).append(append(new Uint8Array()), context());
    await until("the call to arrive", () => arrived === 1);
    peers.failCalls(2);
    peers.failCalls(1);
    await expect(waiting).rejects.toMatchObject({
      name: "PeerUnavailable",
      mayHaveBeenSent: true,
      message: expect.stringContaining("declared dead") as string,
    });
    await peers.broker(1).append(append(new Uint8Array()), context());
    expect(heard).toEqual(["1 connected", "1 gone", "1 connected"]);
  });

  it("a probe distinguishes alive, dead and silent", async () => {
    const { port } = await serve(createServiceRegistry());
    const peers = peersTo({}, { localNode: (nodeId) => (nodeId === 9 ? createServiceRegistry() : undefined) });
    const host = "127.0.0.1";
    expect(await peers.probe(1, { host, port }, 5000)).toBe("alive");
    expect(await peers.probe(1, { host, port: await freePort() }, 5000)).toBe("dead");
    expect(await peers.probe(9, { host, port: await freePort() }, 5000)).toBe("alive");
    await expect(peers.probe(1, { host: "no.such.host.invalid", port }, 5000)).rejects.toThrow(PeerUnavailable);
  });

  it("a stopped process is alive, and dead as soon as it has ended", async () => {
    const script = `require("node:net").createServer().listen(0, "127.0.0.1", function () { console.log(this.address().port); })`;
    const child = spawn(process.execPath, ["-e", script], { stdio: ["ignore", "pipe", "inherit"] });
    const ended = new Promise((resolve) => child.once("exit", resolve));
    const port = Number(await new Promise<Buffer>((resolve) => child.stdout.once("data", resolve)));
    const peers = peersTo({});
    child.kill("SIGSTOP");
    expect(await peers.probe(1, { host: "127.0.0.1", port }, 5000)).toBe("alive");
    child.kill("SIGKILL");
    await ended;
    expect(await peers.probe(1, { host: "127.0.0.1", port }, 5000)).toBe("dead");
  });
});

describe("controllers that change", () => {
  it("are first contacted at an address, and then where the metadata say", async () => {
    const answering = async (producerId: number) => {
      const services = createServiceRegistry();
      const reply = { errorCode: 0, firstProducerId: producerId, count: 1, leaderId: producerId };
      services.offer(ControllerDefinition, controller({ allocateProducerIds: () => Promise.resolve(reply) }));
      return serve(services);
    };
    const [first, second] = [await answering(201), await answering(202)];
    const at = (id: number, server: RpcServer) => ({ id, host: "127.0.0.1", port: server.port });
    const peers = peersTo({}, { controllers: [at(-2, first)] });
    const ask = async () =>
      (await peers.controller().allocateProducerIds({ nodeId: -1, nodeEpoch: -1 }, context())).firstProducerId;
    expect(await ask()).toBe(201);
    peers.learnControllers?.([at(202, second)]);
    await first.stop(0);
    expect(await ask()).toBe(202);
    // An empty list restores the configured controllers.
    peers.learnControllers?.([]);
    await expect(
      peers.controller().allocateProducerIds({ nodeId: -1, nodeEpoch: -1 }, context({ deadlineMs: 200 })),
    ).rejects.toMatchObject({ name: "PeerUnavailable" });
  });
});

describe("serialized calls", () => {
  it("share no objects, and fail if a message cannot be serialized", async () => {
    const services = createServiceRegistry();
    const kept: unknown[] = [];
    services.offer(
      ControllerDefinition,
      controller({
        handle: (call) => {
          kept.push(call);
          return Promise.resolve({ body: call.body });
        },
      }),
    );
    const peers = withSerialization(
      peersTo({}, { localNode: () => services, controllers: [{ id: 201, host: "127.0.0.1", port: 1 }] }),
    );
    const call: KafkaCall = { ...KafkaCall.decode(new Uint8Array()), apiKey: 19, body: Uint8Array.of(1, 2, 3) };
    const answer = await peers.controller().handle(call, context());
    expect(kept[0]).toMatchObject({ apiKey: 19 });
    expect(kept[0]).not.toBe(call);
    expect(answer.body.buffer).not.toBe(call.body.buffer);
    const broken = { ...call, clientId: undefined as unknown as string };
    await expect(peers.controller().handle(broken, context())).rejects.toThrow();
  });
});
