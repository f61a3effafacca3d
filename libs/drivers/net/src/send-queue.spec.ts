import { createServer, type Socket } from "node:net";
import { eventually, quietPeriod, until } from "@moldau/e2e-support";
import { BufferPool, FileRange, type Piece } from "@moldau/base";
import type { ClientConnection } from "./client-connection";
import { SendQueue } from "./send-queue";
import type { SendFile } from "./system-calls";
import { bytesOf, CONTENT, onLinux, range } from "./testing/answer-file";
import { Client, serve } from "./testing/serve";

onLinux("the kernel buffers no more of answers than socket.send.buffer.bytes allows", async () => {
  const heldWith = async (sendBufferBytes: number): Promise<() => number> => {
    const { port, server } = await serve({
      limits: { sendBufferBytes },
      handle: () => Promise.resolve([range(0, CONTENT.length)]),
    });
    const client = new Client(port, false);
    client.send("fetch");
    const connection = () => [...server.connections][0] as ClientConnection<undefined>;
    await until("the answer", () => server.connections.size === 1 && connection().bytesOut > 0);
    return () => connection().bytesOut - connection().unsentBytes;
  };
  const [limited, unlimited] = [await heldWith(16 * 1024), await heldWith(-1)];
  await quietPeriod(50);
  await eventually(() => expect(limited()).toBeLessThan(unlimited() / 2));
});

describe("sendQueue", () => {
  const failing = (code: string): SendFile => {
    return () => {
      throw Object.assign(new Error(`${code}: sendfile`), { code });
    };
  };

  /** What the peer of a socket receives, and the reason if the queue fails. */
  async function sent(sendFile: SendFile, pieces: Piece[]): Promise<{ bytes: Buffer; reason: string | undefined }> {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const accepted = new Promise<Socket>((resolve) => server.once("connection", resolve));
    const { port } = server.address() as { port: number };
    const client = new Client(port, false);
    const arrived: Buffer[] = [];
    client.socket.on("data", (chunk: Buffer) => arrived.push(chunk));
    const socket = await accepted;
    const reason = await new Promise<string | undefined>((resolve) => {
      const sendQueue = new SendQueue({
        socket,
        memory: new BufferPool(1024 * 1024),
        sendFile,
        moved: () => undefined,
        emptied: () => resolve(undefined),
        failed: resolve,
      });
      sendQueue.push([Buffer.from("head"), ...pieces], () => undefined);
      sendQueue.advance();
    });
    socket.end();
    await until("the end", () => client.closed);
    server.close();
    return { bytes: Buffer.concat(arrived), reason };
  }

  it.each([
    ["a socket that is always full", (): "full" => "full"],
    ["a file system without sendfile", failing("EINVAL")],
  ])("reads and writes for %s", async (_what, sendFile) => {
    const pieces = [range(5, 3_000_000), Buffer.from("between"), range(77, 100)];
    const { bytes, reason } = await sent(sendFile, pieces);
    expect(reason).toBeUndefined();
    expect(bytes.equals(bytesOf([Buffer.from("head"), ...pieces]))).toBe(true);
  });

  it("fails if the peer is gone, or if the file cannot be read", async () => {
    expect((await sent(failing("EPIPE"), [range(0, 10)])).reason).toBe("EPIPE");
    expect((await sent(failing("EIO"), [new FileRange(9_999, 0, 10)])).reason).toMatch(/^EBADF/);
  });
});
