import { writeSync } from "node:fs";
import type { Piece } from "@moldau/base";
import { quietPeriod, simulateDelay, until, useStallFreeTime } from "@moldau/e2e-support";
import { KernelPipes, PipeRange } from "./parcels/kernel-pipes";
import { bytesOf, CONTENT, onLinux, range, truncateFile } from "./testing/answer-file";
import { Client, serve } from "./testing/serve";

useStallFreeTime();

describe("answers with pieces of files", () => {
  onLinux("are sent in the order of the requests, mixed with others, and their lent memory is given back", async () => {
    const answers: Piece[][] = [
      [Buffer.from("small")],
      [Buffer.from("head"), range(0, 300_000), Buffer.from("between"), range(1_000_001, 1)],
      [Buffer.from("small, behind a file")],
      [Buffer.alloc(50_000, "m"), range(7, 9_000_000)],
      [range(19_000_000, 1_000_000), Buffer.from("tail")],
      [range(3, 5), range(8, 1), Buffer.alloc(20_000, "l")],
    ];
    let given = 0;
    let told: boolean | undefined;
    const { port, server } = await serve({
      handle: (frame, _connection, memory) => {
        told = memory.acceptsFileRanges;
        memory.lend(() => given++);
        return Promise.resolve(answers[frame[0]!]!);
      },
    });
    const client = new Client(port);
    for (let round = 0; round < 5; round++) client.send(...answers.map((_, i) => Buffer.from([i])));
    await until("all answers", () => client.frames.length === 5 * answers.length);
    expect(told).toBe(true);
    for (const [i, frame] of client.frames.entries()) {
      expect([i, frame.equals(bytesOf(answers[i % answers.length]!))]).toEqual([i, true]);
    }
    await until("the lent memory", () => given === 5 * answers.length);
    const [connection] = server.connections;
    expect(connection!.bytesOut).toBe(client.frames.reduce((sum, { length }) => sum + 4 + length, 0));
  });

  onLinux("are sent whole if the socket takes only a part of what precedes a range", async () => {
    const answer = [CONTENT.subarray(1, 2_000_000), range(0, 300_000)];
    const { port } = await serve({ limits: { sendBufferBytes: 65_536 }, handle: () => Promise.resolve(answer) });
    const client = new Client(port);
    client.send("go");
    await until("the answer", () => client.frames.length === 1);
    expect(client.frames[0]!.equals(bytesOf(answer))).toBe(true);
  });

  onLinux("may lie in kernel pipes, as at a gateway apart", async () => {
    const pipes = new KernelPipes(1);
    const pipe = pipes.take()!;
    const passedOn = CONTENT.subarray(0, writeSync(pipe.writeEnd, CONTENT, 0, 700_000));
    const tail = Buffer.from("tail");
    const { port } = await serve({ handle: () => Promise.resolve([new PipeRange(pipe, passedOn.length), tail]) });
    const client = new Client(port);
    client.send("go");
    await until("the answer", () => client.frames.length === 1);
    expect(client.frames[0]!.equals(Buffer.concat([passedOn, tail]))).toBe(true);
    pipes.give(pipe);
    pipes.shrink();
  });

  onLinux("wait for a client that does not read, and so do its next requests", async () => {
    let taken = 0;
    let given = 0;
    const answer = [range(0, CONTENT.length), Buffer.from("end")];
    const { port, server } = await serve({
      handle: (_frame, _connection, memory) => {
        taken++;
        memory.lend(() => given++);
        return Promise.resolve(answer);
      },
    });
    const client = new Client(port);
    client.socket.pause();
    client.send("one");
    await until("the answer begins", () => [...server.connections].some(({ bytesOut }) => bytesOut > 0));
    client.send("two");
    await quietPeriod(50);
    expect([taken, given]).toEqual([1, 0]);
    client.socket.resume();
    await until("both answers", () => client.frames.length === 2);
    for (const frame of client.frames) expect(frame.equals(bytesOf(answer))).toBe(true);
    await until("the lent memory", () => given === 2);
  });

  onLinux("give their lent memory back once if the client disconnects in the middle", async () => {
    let given = 0;
    const { port, closed } = await serve({
      handle: (_frame, _connection, memory) => {
        memory.lend(() => given++);
        return Promise.resolve([range(0, CONTENT.length)]);
      },
    });
    const client = new Client(port);
    client.send("go");
    await until("the beginning", () => client.socket.bytesRead > 100_000);
    client.socket.destroy();
    await until("the end", () => closed.length === 1);
    await quietPeriod(20);
    expect(given).toBe(1);
  });

  onLinux("are sent completely before a closing server closes the connection", async () => {
    const { port, server } = await serve({ handle: () => Promise.resolve([range(0, CONTENT.length)]) });
    const client = new Client(port);
    client.socket.pause();
    client.send("go");
    await until("the answer", () => [...server.connections].some(({ bytesOut }) => bytesOut > 0));
    const ended = server.close(10_000);
    await simulateDelay(20);
    client.socket.resume();
    await ended;
    await until("the end", () => client.closed);
    expect(client.frames[0]!.equals(CONTENT)).toBe(true);
  });

  onLinux("close the connection if the file is shorter than the range", async () => {
    const { port, closed } = await serve({ handle: () => Promise.resolve([range(0, CONTENT.length)]) });
    truncateFile(1_000_000);
    const client = new Client(port);
    client.send("go");
    await until("the end", () => closed.length === 1);
    expect(closed[0]![1]).toMatch(/^a file ended \d+ bytes before the end of the range to be sent$/);
    expect(client.frames).toEqual([]);
  });

  onLinux("close the connection if the client reads nothing of them for too long", async () => {
    let given = 0;
    const { port, closed } = await serve({
      limits: { maxStallMs: 200 },
      handle: (_frame, _connection, memory) => {
        memory.lend(() => given++);
        return Promise.resolve([range(0, CONTENT.length)]);
      },
    });
    const client = new Client(port, false);
    client.socket.pause();
    client.send("go");
    await until("the end", () => closed.length === 1);
    expect(closed[0]![1]).toMatch(/not reading its responses: \d+ bytes have been waiting/);
    expect(given).toBe(1);
  });
});
