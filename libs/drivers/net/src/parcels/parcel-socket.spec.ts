import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { BufferPool, FileRange, type Piece } from "@moldau/base";
import { simulateDelay, until } from "@moldau/e2e-support";
import * as fc from "fast-check";
import { workAtEndOfTurn } from "../end-of-turn";
import { SendQueue } from "../send-queue";
import { systemCalls } from "../system-calls";
import { KernelPipes, PipeRange } from "./kernel-pipes";
import { type ReceivedParcel, writeHeader } from "./parcel";
import { ParcelReader } from "./parcel-reader";
import { ParcelSocket } from "./parcel-socket";

const content = randomBytes(12_000_000);
const folder = mkdtempSync(join(tmpdir(), "moldau-parcels-"));
writeFileSync(join(folder, "log"), content);
const file = openSync(join(folder, "log"), "r");
const memory = new BufferPool(1 << 24);
const cleanUps: (() => void)[] = [];
afterEach(() => {
  jest.restoreAllMocks();
  for (const cleanUp of cleanUps.splice(0)) cleanUp();
});
afterAll(() => {
  closeSync(file);
  rmSync(folder, { recursive: true });
});

const hash = (bytes: Piece | undefined) =>
  createHash("sha1")
    .update(bytes as Uint8Array)
    .digest("hex");
const parcelOf = (piece: Piece) => ({ length: piece.length, isPassedOn: true, pieces: [piece] });

async function connection(): Promise<[Socket, Socket]> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const near = connect({ port: (server.address() as AddressInfo).port, host: "127.0.0.1", noDelay: true });
  const [[far]] = await Promise.all([once(server, "connection"), once(near, "connect")]);
  server.close();
  return [near, far as Socket];
}

function endOf(connected: Socket, pipes?: KernelPipes) {
  const came: ReceivedParcel[] = [];
  const reasons: string[] = [];
  const socket = new ParcelSocket(connected, {
    memory,
    pipes,
    admits: () => true,
    onParcel: (parcel) => came.push(parcel),
    closed: (reason) => reasons.push(reason),
  });
  cleanUps.push(() => {
    socket.close("the test is over");
    for (const parcel of came) parcel.giveBack();
    pipes?.shrink();
  });
  return { socket, came, reasons };
}

/** Sends parcels on over another connection, as a gateway does; resolves with the hashes of what arrives there. */
async function passedOn(parcels: readonly ReceivedParcel[]): Promise<string[]> {
  const [gateway, client] = (await connection()).map((socket) => endOf(socket));
  gateway!.socket.send(parcels.map(({ length, pieces }) => ({ length, pieces, isPassedOn: false })));
  await until(() => client!.came.length === parcels.length);
  for (const parcel of parcels) parcel.giveBack();
  return client!.came.map(({ pieces }) => hash(pieces[0]));
}

it("finds the parcels wherever the stream is cut", async () => {
  // Around 4096 the buffer has room for none, a part or all of the next header.
  const length = fc.oneof(fc.nat(9), fc.integer({ min: 4090, max: 4098 }));
  const cuts = fc.array(fc.oneof(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 4000, max: 9000 })));
  await fc.assert(
    fc.property(fc.array(length), cuts, (lengths, sizes) => {
      const went = lengths.map((each, i) => content.subarray(i, i + each));
      let stream = Buffer.concat(went.flatMap((bytes) => [writeHeader(parcelOf(bytes)), bytes]));
      const came: string[] = [];
      const onParcel = (parcel: ReceivedParcel): void => {
        came.push(hash(parcel.pieces[0]));
        parcel.giveBack();
      };
      const reader = new ParcelReader({ memory, admits: () => true, onParcel }, undefined);
      for (const size of [...sizes, Infinity]) {
        reader.push(stream.subarray(0, size));
        stream = stream.subarray(size);
      }
      expect(came).toEqual(went.filter((bytes) => bytes.length > 0).map(hash));
    }),
  );
});

it("sends what waits before it ends", async () => {
  const [sender, receiver] = (await connection()).map((socket) => endOf(socket));
  sender!.socket.send([parcelOf(new FileRange(file, 0, content.length))]);
  sender!.socket.end();
  await until(() => sender!.reasons.length > 0);
  expect(hash(receiver!.came[0]!.pieces[0])).toBe(hash(content));
});

it("closes if a file is shorter than its range, and frees all that waited", async () => {
  const [sender, receiver] = (await connection()).map((socket) => endOf(socket));
  const done = jest.fn();
  sender!.socket.send([parcelOf(new FileRange(file, content.length - 10, 100))], done);
  sender!.socket.send([parcelOf(content)], done);
  await until(() => receiver!.reasons.length > 0);
  expect(sender!.reasons).toEqual([expect.stringContaining("a file ended 90 bytes before")]);
  expect(receiver!.came).toEqual([]);
  expect(done).toHaveBeenCalledTimes(2);
});

(systemCalls() ? describe : describe.skip)("parcels that are passed on", () => {
  const ranges = [new FileRange(file, 7, 300_000), new FileRange(file, 1, 11_000_000), new FileRange(file, 99, 1)];
  const hashes = ranges.map(({ position, length }) => hash(content.subarray(position, position + length)));

  async function received(pipes: KernelPipes): Promise<ReceivedParcel[]> {
    const [near, far] = await connection();
    const { came } = endOf(far, pipes);
    endOf(near).socket.send(ranges.map(parcelOf));
    await until(() => came.length === ranges.length);
    return came;
  }

  it.each([0, 1, 2, 16])("arrive unchanged with %i kernel pipes, and the rest in memory", async (limit) => {
    const pipes = new KernelPipes(limit);
    const came = await received(pipes);
    expect(came[0]!.pieces[0] instanceof PipeRange).toBe(limit > 0);
    expect(pipes.taken).toBeLessThanOrEqual(limit);
    expect(await passedOn(came)).toEqual(hashes);
    expect(pipes.taken).toBe(0);
  });

  it("arrive unchanged where the system refuses splice", async () => {
    jest.spyOn(systemCalls()!, "splice").mockImplementation(() => {
      throw new Error("ENOSYS: splice");
    });
    expect(await passedOn(await received(new KernelPipes(4)))).toEqual(hashes);
  });

  it("leave nothing behind for the next ones if they are never sent", async () => {
    const pipes = new KernelPipes(4);
    for (const parcel of await received(pipes)) parcel.giveBack();
    expect(await passedOn(await received(pipes))).toEqual(hashes);
  });

  it("arrive unchanged from a slow peer, and free their pipes if it dies", async () => {
    const [near, far] = await connection();
    const pipes = new KernelPipes(3);
    const { came, reasons } = endOf(far, pipes);
    const bytes = content.subarray(0, 60_000);
    near.write(writeHeader(parcelOf(bytes)));
    for (let at = 0; at < bytes.length; at += 200) {
      near.write(bytes.subarray(at, at + 200));
      await simulateDelay(1);
    }
    await until(() => came.length === 1);
    expect(await passedOn(came)).toEqual([hash(bytes)]);
    near.write(Buffer.concat([writeHeader(parcelOf(content)), bytes]));
    await until(() => pipes.taken > 0);
    near.destroy();
    await until(() => reasons.length > 0);
    expect(pipes.taken).toBe(0);
  });
});

it("sends the parcels of gathered work in the turn of that work", async () => {
  const [near] = (await connection()).map((socket) => endOf(socket));
  const advance = jest.spyOn(SendQueue.prototype, "advance");
  workAtEndOfTurn(() => near!.socket.send([parcelOf(content.subarray(0, 10))]));
  await nextTurn();
  expect(advance).toHaveBeenCalled();
});
