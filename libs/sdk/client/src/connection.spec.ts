import { type AddressInfo, createServer, type Server } from "node:net";
import { KafkaError } from "@moldau/base";
import { quietPeriod, useStallFreeTime } from "@moldau/e2e-support";
import { framed, FrameReader } from "@moldau/net";
import {
  Reader,
  readRequestHeader,
  writeApiVersionsResponse,
  writeMetadataResponse,
  Writer,
  writeResponseHeader,
} from "@moldau/protocol";
import { calls } from "./calls";
import { Connection } from "./connection";

useStallFreeTime();

// A node that knows ApiVersions up to 2 and Metadata up to 7, as Kafka 2.1 does.

let server: Server;
let seen: string[];
let throttleTimeMs = 0;
let misbehave: "none" | "silent" | "wrong-id" | "too-much" = "none";
let newestMetadata = 7;

function respond(frame: Uint8Array): Uint8Array[] | undefined {
  const { apiKey, apiVersion, correlationId } = readRequestHeader(new Reader(frame));
  seen.push(`${apiKey} v${apiVersion}`);
  const writer = new Writer();
  const apiKeys = [
    { apiKey: 3, minVersion: 0, maxVersion: newestMetadata },
    { apiKey: 18, minVersion: 0, maxVersion: 2 },
  ];
  if (apiKey === 18) {
    const known = apiVersion <= 2;
    writeResponseHeader(writer, 18, 0, { correlationId });
    writeApiVersionsResponse(writer, { errorCode: known ? 0 : 35, apiKeys }, known ? apiVersion : 0);
  } else {
    if (misbehave === "silent") return undefined;
    writeResponseHeader(writer, apiKey, apiVersion, {
      correlationId: correlationId + (misbehave === "wrong-id" ? 1 : 0),
      unknownTags:
        misbehave === "too-much" ? Array.from({ length: 10_001 }, (_, tag) => ({ tag, data: new Uint8Array(0) })) : [],
    });
    writeMetadataResponse(writer, { clusterId: "old", throttleTimeMs }, apiVersion);
  }
  return framed(writer.chunks());
}

beforeEach(async () => {
  seen = [];
  misbehave = "none";
  newestMetadata = 7;
  throttleTimeMs = 0;
  server = createServer((socket) => {
    const reader = new FrameReader({
      maxFrameBytes: 1024 * 1024,
      onFrame: (frame) => respond(frame)?.forEach((chunk) => socket.write(chunk)),
    });
    socket.on("data", (chunk: Buffer) => reader.push(chunk));
    socket.on("error", () => undefined);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
});
afterEach(() => new Promise((resolve) => server.close(resolve)));

function open(): Promise<Connection> {
  const { port } = server.address() as AddressInfo;
  return Connection.open({ host: "127.0.0.1", port, clientId: "spec" }).ready;
}

it("negotiates versions with an old node", async () => {
  const connection = await open();
  const answer = await connection.request(calls.metadata, { topics: [] }, 1000);
  expect(answer.clusterId).toBe("old");
  expect(seen).toEqual(["18 v4", "18 v2", "3 v7"]);
  expect(connection.versionOf(calls.fetch)).toBeUndefined();
  await expect(connection.request(calls.fetch, {}, 1000)).rejects.toMatchObject({ code: 35, retriable: false });
  connection.close();
});

it("closes when an answer is late, and names the request and the node", async () => {
  const connection = await open();
  misbehave = "silent";
  const [first, second] = await Promise.allSettled([
    connection.request(calls.metadata, { topics: [] }, 50),
    connection.request(calls.metadata, { topics: [] }, 10_000),
  ]);
  expect(first).toMatchObject({
    reason: { code: 7, message: `Metadata: no response from ${connection.address} within 50 ms` },
  });
  expect(second.status).toBe("rejected");
  expect(connection.closed).toBe(true);
});

it("closes when answers arrive out of order", async () => {
  const connection = await open();
  misbehave = "wrong-id";
  await expect(connection.request(calls.metadata, { topics: [] }, 1000)).rejects.toThrow(/response 3 instead of 2/);
  expect(connection.closed).toBe(true);
});

it("closes on an answer with too many elements", async () => {
  newestMetadata = 9;
  const connection = await open();
  misbehave = "too-much";
  await expect(connection.request(calls.metadata, { topics: [] }, 1000)).rejects.toThrow(
    "10001 tagged fields in one structure, at most 10000 may be",
  );
  expect(connection.closed).toBe(true);
});

describe("a node that throttles the client (KIP-219)", () => {
  const ask = (connection: Connection, timeoutMs = 60_000) =>
    connection.request(calls.metadata, { topics: [], allowAutoTopicCreation: false }, timeoutMs);

  it("gets no request until the throttle time is over, then the waiting ones in order", async () => {
    const connection = await open();
    throttleTimeMs = 400;
    const start = performance.now();
    await ask(connection);
    throttleTimeMs = 0;
    const answers = [ask(connection), ask(connection)];
    const sent = seen.length;
    await quietPeriod(50);
    expect(seen).toHaveLength(sent);
    await Promise.all(answers);
    expect(performance.now() - start).toBeGreaterThan(390);
    expect(seen).toHaveLength(sent + 2);
    connection.close();
  });

  it("fails requests that would wait longer than their time limit", async () => {
    const connection = await open();
    throttleTimeMs = 60_000;
    await ask(connection);
    await expect(ask(connection, 1_000)).rejects.toMatchObject({ code: KafkaError.THROTTLING_QUOTA_EXCEEDED });
    const held = ask(connection, 120_000);
    connection.close();
    await expect(held).rejects.toThrow(/closed/);
  });
});
