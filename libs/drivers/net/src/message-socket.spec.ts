import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { connect as connectTls, TLSSocket } from "node:tls";
import { BufferPool } from "@moldau/base";
import { MessageSocket } from "./message-socket";
import { isNode } from "./runtime";
import { contextOf, identity } from "./testing/certificates";

const MB = 1024 * 1024;

async function connectedPair(): Promise<[Socket, Socket]> {
  const server = createServer({ pauseOnConnect: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [[accepted]] = (await Promise.all([once(server, "connection"), once(client, "connect")])) as [[Socket], []];
  server.close();
  return [client, accepted];
}

function open(connected: Socket, bytesMax: number, onMessage: (message: Uint8Array) => void = () => undefined) {
  let closed: (reason: string) => void = () => undefined;
  const whenClosed = new Promise<string>((resolve) => (closed = resolve));
  const socket = new MessageSocket(connected, { memory: new BufferPool(4 * MB), bytesMax, onMessage, closed });
  return { socket, whenClosed };
}

it("delivers messages intact although the sender reuses its memory at once, also when the kernel's buffer is full", async () => {
  const [client, accepted] = await connectedPair();
  const sender = open(client, 64 * MB);
  const sent: Buffer[] = [];
  for (const size of [1, 9_000, 3 * MB, 100, 9 * MB, 70_000, 5]) {
    const bytes = randomBytes(size);
    sent.push(Buffer.from(bytes));
    sender.socket.send([bytes.subarray(0, size >> 1), bytes.subarray(size >> 1)]);
    sender.socket.send([]);
    bytes.fill(0);
  }
  const intact: boolean[] = [];
  const receiver = open(accepted, 64 * MB, (message) => {
    if (intact.push(sent[intact.length]!.equals(message)) === sent.length) receiver.socket.close("done");
  });
  await sender.whenClosed;
  expect(intact).toEqual(sent.map(() => true));
});

it("closes the connection to a peer that does not read", async () => {
  const [client, accepted] = await connectedPair();
  const { socket, whenClosed } = open(client, MB);
  const bytes = Buffer.alloc(MB);
  for (let i = 0; i < 64; i++) socket.send([bytes]);
  expect(await whenClosed).toMatch(/^the peer has not read \d+ bytes$/);
  accepted.destroy();
});

it("closes the connection to a peer that announces too long a message", async () => {
  const [client, accepted] = await connectedPair();
  const receiver = open(accepted, 10);
  const sender = open(client, MB);
  sender.socket.send([Buffer.alloc(11)]);
  expect(await receiver.whenClosed).toBe("the peer sent an invalid message length (the limit is 10 bytes)");
  await sender.whenClosed;
});

it("decrypts messages, under Node without the events of a readable stream", async () => {
  const [client, accepted] = await connectedPair();
  const own = identity("localhost");
  const server = new TLSSocket(accepted, { isServer: true, secureContext: contextOf(own) });
  const secured = connectTls({ socket: client, ca: own.cert, servername: "localhost" });
  await Promise.all([once(secured, "secureConnect"), once(server, "secure")]);
  const sent = [1, 9_000, 3 * MB, 100, 70_000, 5].map((size) => randomBytes(size));
  const intact: boolean[] = [];
  const echo = open(server, 64 * MB, (message) => echo.socket.send([message]));
  const sender = open(secured, 64 * MB, (message) => {
    if (intact.push(sent[intact.length]!.equals(message)) === sent.length) sender.socket.close("done");
  });
  for (const bytes of sent) sender.socket.send([bytes]);
  await echo.whenClosed;
  expect(intact).toEqual(sent.map(() => true));
  expect([server.listenerCount("data"), secured.listenerCount("data")]).toEqual(isNode ? [0, 0] : [1, 1]);
});
