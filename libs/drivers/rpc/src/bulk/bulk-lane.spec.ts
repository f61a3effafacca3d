import { Client, credentials, type Metadata } from "@grpc/grpc-js";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FileRange, Lent } from "@moldau/base";
import {
  AppendPartition,
  AppendRequest,
  BrokerDefinition,
  codecs,
  type Frame,
  frameAround,
  type FrameHead,
  FrameKind,
  type LocalReadResult,
  newReadResult,
  ReadRequest,
} from "@moldau/contracts";
import { simulateDelay, until, useStallFreeTime } from "@moldau/e2e-support";
import { asSerialized, pipePath } from "../method";
import { createPeers } from "../peers";
import { kernelPipes } from "../pipe/message-memory";
import { controlFrame, headOf } from "../pipe/pipe";
import { createServiceRegistry } from "../registry";
import { startRpcServer } from "../server";
import type { CallContext } from "../service";
import { broker, context } from "../testing/services";
import type { WireOptions } from "../wire-options";
import { BULK_MARK, newTicket, TICKET_KEY, writePreface } from "./preface";

useStallFreeTime();

const host = "127.0.0.1";
const nothing = new Uint8Array();
const content = randomBytes(300_000);
const folder = mkdtempSync(join(tmpdir(), "moldau-bulk-"));
writeFileSync(join(folder, "log"), content);
const file = openSync(join(folder, "log"), "r");
const cleanUps: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});
afterAll(() => {
  kernelPipes.shrink();
  closeSync(file);
  rmSync(folder, { recursive: true });
});

const hash = (bytes: Uint8Array): string => createHash("sha1").update(bytes).digest("hex");
const appendOf = (...all: Uint8Array[]): AppendRequest => ({
  ...AppendRequest.decode(nothing),
  partitions: all.map((records) => ({ ...AppendPartition.decode(nothing), records })),
});

function hashOfRecords({ records, recordsPassedOn }: LocalReadResult): string {
  const chunks = (recordsPassedOn ?? records).map((piece) => {
    if (!(piece instanceof FileRange)) return piece;
    const bytes = Buffer.alloc(piece.length);
    return bytes.subarray(0, readSync(piece.descriptor, bytes));
  });
  return hash(Buffer.concat(chunks));
}

/** A broker that notes what is appended, and answers every read with `content`. */
async function serve(wire: WireOptions = {}) {
  const seen = { appended: [] as string[], reads: 0, fromFile: 0, lent: 0 };
  const services = createServiceRegistry();
  const implementation = broker({
    async append({ partitions }, call) {
      seen.appended.push(...partitions.map(({ records }) => hash(records)));
      call.requestIsFree?.();
      return { partitions: [] };
    },
    async read(_, call) {
      const result: LocalReadResult = newReadResult({ topicId: "t", partition: 0 });
      if (call.acceptsFileRanges) result.recordsInFile = new FileRange(file, 0, content.length);
      else result.records = [content.subarray(0, 10), content.subarray(10)];
      seen.fromFile += Number(call.acceptsFileRanges);
      seen.reads++;
      seen.lent++;
      call.lend!(() => seen.lent--);
      return { partitions: [result] };
    },
  });
  services.offer(BrokerDefinition, implementation);
  const server = await startRpcServer({ host, port: 0, services, silenceMs: 60_000, ...wire });
  cleanUps.push(() => server.stop(0));
  return { server, seen };
}

/** A network that can treat lanes worse than gRPC. */
async function networkTo(port: number) {
  const lanes: Socket[] = [];
  const network = {
    port: 0,
    laneBytes: 0,
    refuseLane: undefined as ((socket: Socket) => void) | undefined,
    holdLanes: () => lanes.forEach((socket) => socket.pause()),
    releaseLanes: () => lanes.forEach((socket) => socket.resume()),
    breakLanes: () => lanes.forEach((socket) => socket.destroy()),
  };
  const pass = (from: Socket, to: Socket, isLane: boolean): void => {
    if (isLane) lanes.push(from.on("data", ({ length }) => (network.laneBytes += length)));
    from.on("error", () => to.destroy()).on("end", () => to.end());
    from.on("data", (bytes) => to.write(bytes));
    cleanUps.push(() => from.destroy());
  };
  const relay = createServer({ noDelay: true, allowHalfOpen: true }, (near) =>
    near.once("data", (first: Buffer) => {
      const isLane = first[0] === BULK_MARK;
      if (isLane && network.refuseLane) return network.refuseLane(near.on("error", () => undefined));
      const far = connect({ host, port, noDelay: true, allowHalfOpen: true });
      far.write(first);
      pass(near, far, isLane);
      pass(far, near, isLane);
    }),
  );
  await once(relay.listen(0, host), "listening");
  cleanUps.push(() => relay.close());
  network.port = (relay.address() as AddressInfo).port;
  return network;
}

async function start(wire: { server?: WireOptions; caller?: WireOptions } = {}) {
  const { server, seen } = await serve(wire.server);
  const network = await networkTo(server.port);
  const failures: string[] = [];
  const peers = createPeers({
    nodeId: 7,
    localNode: () => undefined,
    addressOf: () => ({ host, port: network.port }),
    controllers: [],
    silenceMs: 60_000,
    onLaneFailure: ({ reason }) => failures.push(reason),
    ...wire.caller,
  });
  cleanUps.push(() => peers.close());
  const append = (...all: Uint8Array[]) => peers.broker(1).append(appendOf(...all), context({ deadlineMs: 0 }));
  const read = async (part: Partial<CallContext> = {}): Promise<LocalReadResult> =>
    (await peers.broker(1).read(ReadRequest.decode(nothing), context({ deadlineMs: 0, ...part }))).partitions[0]!;
  const openLane = async (): Promise<void> => {
    network.laneBytes = 0;
    await until("an append uses the lane", async () => {
      await append(content);
      return network.laneBytes >= content.length;
    });
    seen.appended.length = 0;
  };
  return { server, seen, network, failures, peers, append, read, openLane };
}

const passingOn = (lent: Lent) => ({ acceptsFileRanges: true, lend: (giveBack: () => void) => lent.lend(giveBack) });
const small = content.subarray(0, 100);
const lost = { name: "PeerUnavailable", mayHaveBeenSent: true };

it("records of all sizes arrive unchanged and in order, many windows of them", async () => {
  const wire = { windowBytes: 500_000, maxMessageBytes: 700_000 };
  const { seen, network, append, read, openLane, failures } = await start({ server: wire, caller: wire });
  await openLane();
  const sizes = [0, 100, 8_191, 8_192, 32_768, 65_535, 250_000];
  const went = sizes.flatMap((a, i) => sizes.map((b, j) => [content.subarray(i, i + a), content.subarray(j, j + b)]));
  const [results] = await Promise.all([Promise.all(went.map(() => read())), ...went.map((two) => append(...two))]);
  expect(seen.appended).toEqual(went.flat().map(hash));
  expect(new Set(results.map(({ records }) => hash(records[0]!)))).toEqual(new Set([hash(content)]));
  expect(network.laneBytes).toBeGreaterThan(19_000_000);
  if (process.platform === "linux") expect(seen.fromFile).toBe(went.length);
  await until("the reads are given back", () => seen.lent === 0);
  await expect(append(content, content, content)).rejects.toMatchObject({ name: "MessageTooLong" });
  expect(failures).toEqual([]);
});

it("a slow client that holds all kernel pipes holds up no other one", async () => {
  const { read, openLane } = await start();
  await openLane();
  const slow = new Lent();
  const held = await Promise.all(Array.from({ length: 60 }, () => read(passingOn(slow))));
  if (process.platform === "linux") expect(held[0]!.recordsPassedOn).toBeDefined();
  expect(hash((await read(passingOn(new Lent()))).records[0]!)).toBe(hash(content));
  expect(new Set(held.map(hashOfRecords))).toEqual(new Set([hash(content)]));
  slow.giveBack();
  expect(kernelPipes.taken).toBe(0);
});

it("on a slow lane no request overtakes another, and a cancelled one still runs", async () => {
  const { server, seen, network, peers, append, openLane } = await start();
  await openLane();
  network.holdLanes();
  await expect(peers.broker(1).append(appendOf(content), context({ deadlineMs: 1 }))).rejects.toMatchObject(lost);
  const second = append(content.subarray(0, 5_000));
  await until("both frames arrive", () => server.load().requestBytes > content.length + 5_000);
  expect(seen.appended).toEqual([]);
  network.releaseLanes();
  await second;
  expect(seen.appended).toEqual([content, content.subarray(0, 5_000)].map(hash));
});

it("the parcels of a reply that comes too late are freed", async () => {
  const { seen, network, read, openLane } = await start();
  await openLane();
  network.holdLanes();
  const abort = new AbortController();
  const late = read({ signal: abort.signal, ...passingOn(new Lent()) });
  await until("the read", () => seen.reads === 1);
  abort.abort(new Error("gave up"));
  await expect(late).rejects.toThrow("gave up");
  network.releaseLanes();
  expect(hashOfRecords(await read())).toBe(hash(content));
  expect(kernelPipes.taken).toBe(0);
});

it("a request whose records are lost fails with those behind it; later ones go over gRPC, then on a new lane", async () => {
  const { seen, network, append, openLane } = await start();
  await openLane();
  network.holdLanes();
  const both = Promise.allSettled([append(content), append(small)]);
  network.breakLanes();
  expect(await both).toMatchObject([{ reason: lost }, { reason: lost }]);
  await append(content);
  expect(seen.appended).toEqual([hash(content)]);
  await openLane();
});

it("a lane that falls silent fails only the replies on it, and the same pipe gets another", async () => {
  const { seen, network, failures, append, read, openLane } = await start({ caller: { silenceMs: 2_000 } });
  await openLane();
  network.holdLanes();
  expect(await Promise.allSettled([read(), append(small)])).toMatchObject([{ reason: lost }, { status: "fulfilled" }]);
  expect(failures).toEqual(["nothing arrived for 2000 ms"]);
  expect(hashOfRecords(await read())).toBe(hash(content));
  await openLane();
  expect(hashOfRecords(await read())).toBe(hash(content));
  await until("the reads are given back", () => seen.lent === 0);
});

it.each<[string, (socket: Socket) => void]>([
  ["closes lanes", (socket) => socket.destroy()],
  ["answers them in HTTP/2", (socket) => socket.setTimeout(200, () => socket.end()).write("\x00\x00\x24\x04")],
])("no call fails behind a proxy that %s", async (_, refuseLane) => {
  const { network, failures, append, read } = await start();
  network.refuseLane = refuseLane;
  while (failures.length === 0) await append(content);
  expect(hashOfRecords(await read())).toBe(hash(content));
});

it.each(["server", "caller"])("there is no lane if the %s has switched it off", async (end) => {
  const { network, failures, read } = await start({ [end]: { bulkLanes: false } });
  for (let i = 0; i < 10; i++) expect(hashOfRecords(await read())).toBe(hash(content));
  expect([network.laneBytes, failures]).toEqual([0, []]);
});

it("a server that stops sends the parcels of its last replies first", async () => {
  const { server, seen, network, read, openLane } = await start();
  await openLane();
  network.holdLanes();
  const last = read();
  await until("the read", () => seen.reads === 1);
  void server.stop(5_000);
  void simulateDelay(20).then(network.releaseLanes);
  expect(hashOfRecords(await last)).toBe(hash(content));
});

describe("a caller that is not this code", () => {
  async function openPipe() {
    const { server, seen } = await serve({ windowBytes: 100_000, maxMessageBytes: 100_000 });
    const client = new Client(`${host}:${server.port}`, credentials.createInsecure(), { "grpc.enable_http_proxy": 0 });
    const stream = client.makeBidiStreamRequest(pipePath(BrokerDefinition), asSerialized, codecs.Frame.decode);
    cleanUps.push(() => client.close());
    const frames: Frame[] = [];
    stream.on("data", (frame: Frame) => frames.push(frame)).on("error", () => undefined);
    stream.write(controlFrame(FrameKind.FRAME_KIND_HELLO, { creditBytes: 1 << 24 }));
    const [metadata] = (await once(stream, "metadata")) as [Metadata];
    const ticket = String(metadata.get(TICKET_KEY)[0]);
    let id = 0;
    const call = (method: string, head: Partial<FrameHead> = {}) => {
      const request = { ...headOf(FrameKind.FRAME_KIND_REQUEST, ++id, method), ...head };
      stream.write(frameAround(request, codecs.AppendRequest, appendOf()));
    };
    const dial = (preface = writePreface({ ticket, number: 1 })) => {
      const socket = connect(server.port, host).on("error", () => undefined);
      socket.write(preface);
      return { socket, closed: new Promise((resolve) => socket.resume().on("close", resolve)) };
    };
    return { server, seen, stream, frames, call, dial };
  }

  function parcelOf(length: number): Buffer {
    const bytes = Buffer.alloc(4 + Math.min(length, 50_000));
    bytes.writeUInt32BE(length);
    return bytes;
  }

  it("gets neither parcels nor bundles if it is of a release that does not know them", async () => {
    const { frames, call } = await openPipe();
    for (const method of ["append", "append", "append", "read"]) call(method);
    await until("the replies", () => frames.length === 5);
    expect(frames.slice(1)).toMatchObject(Array(4).fill({ kind: FrameKind.FRAME_KIND_REPLY, parcels: [] }));
    expect(hashOfRecords(codecs.ReadReply.decode(frames[4]!.payload).partitions[0]!)).toBe(hash(content));
  });

  it("gets no lane with a wrong ticket, or with that of a closed pipe", async () => {
    const { stream, dial } = await openPipe();
    const wrong = dial(writePreface({ ticket: newTicket(), number: 1 }));
    await wrong.closed;
    await once(stream.end(), "end");
    const late = dial();
    await late.closed;
    expect(wrong.socket.bytesRead + late.socket.bytesRead).toBe(0);
  });

  it.each([
    ["a parcel longer than any message", [2_000_000_000]],
    ["more parcels than the window allows", Array<number>(5).fill(50_000)],
    ["a tiny parcel", [1]],
  ])("loses its lane for %s", async (_, lengths) => {
    const { server, dial } = await openPipe();
    const { socket, closed } = dial();
    await once(socket, "data");
    expect(server.load().bulkLanes).toBe(1);
    for (const length of lengths) socket.write(parcelOf(length));
    await closed;
    expect(server.load().bulkLanes).toBe(0);
  });

  it("has no request run whose parcels do not fit its frame", async () => {
    const { seen, stream, frames, call, dial } = await openPipe();
    const { socket } = dial();
    await once(socket, "data");
    for (const length of [9_000, 10_000, 11_000]) socket.write(parcelOf(length));
    call("unknown", { bulkLane: 1, parcels: [{ index: 0, length: 9_000 }] });
    call("append", { bulkLane: 1, parcels: [{ index: 3, length: 10_000 }] });
    await until("the errors", () => frames.length === 3);
    expect(frames[2]!.error).toMatch("a parcel for partition 3");
    call("read", { bulkLane: 1, parcels: [{ index: 0, length: 12_000 }] });
    await once(stream, "end");
    expect(seen.reads).toBe(0);
  });
});
