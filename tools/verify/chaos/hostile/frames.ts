// Frames with their length prefix: ordinary requests, and what hostile clients send.
import { gzipSync } from "node:zlib";
import { ApiKey, type ApiKeyName, apis, Writer, writeRequestHeader } from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";

/** The topic has its own `compression.type`, so that brokers decompress the batches written to it. */
export const packedTopic = "packed";

export function framed(bytes: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(4 + bytes.length);
  frame.writeInt32BE(bytes.length);
  frame.set(bytes, 4);
  return frame;
}

export function request(
  api: ApiKeyName,
  version: number,
  body: object,
  correlationId = 1,
  clientId = "hostile",
): Buffer {
  const writer = header(api, version, correlationId, clientId);
  apis.get(ApiKey[api])!.writeRequest(writer, body, version);
  return framed(writer.toBytes());
}

function header(api: ApiKeyName, apiVersion: number, correlationId: number, clientId = "hostile"): Writer {
  const writer = new Writer();
  writeRequestHeader(writer, { apiKey: ApiKey[api], apiVersion, correlationId, clientId });
  return writer;
}

function uvarint(value: number): Buffer {
  const writer = new Writer();
  writer.uvarint(value);
  return Buffer.from(writer.toBytes());
}

/** DescribeGroups with an array of empty names, a byte each on the wire. */
export function emptyElements(count: number): Buffer {
  const head = header("DescribeGroups", 5, 1).toBytes();
  return framed(Buffer.concat([head, uvarint(count + 1), Buffer.alloc(count, 1), Buffer.from([0, 0])]));
}

/** ApiVersions whose header has unknown tagged fields without content. */
export function headerTags(count: number): Buffer {
  const head = header("ApiVersions", 3, 1).toBytes();
  const tags: Buffer[] = [];
  // Tags have to ascend; these are above all known ones.
  for (let tag = 1000; tag < 1000 + count; tag++) tags.push(uvarint(tag), Buffer.from([0]));
  const body = Buffer.from([2, 0x78, 2, 0x31, 0]);
  // The last byte of the header, the number of its tagged fields, is replaced.
  return framed(Buffer.concat([head.subarray(0, -1), uvarint(count), ...tags, body]));
}

/** The first 12 bytes of a frame whose prefix claims this length. */
export function announced(length: number): Buffer {
  const bytes = Buffer.alloc(12);
  bytes.writeInt32BE(length);
  bytes.writeInt32BE((ApiKey.Metadata << 16) | 12, 4);
  return bytes;
}

/** A produce request of some hundred KB whose only record has `bytes` zeros. */
export function unpacks(topic: string, bytes: number): Buffer {
  const records = buildBatch({
    records: [{ value: new Uint8Array(bytes), timestamp: Date.now() }],
    codec: 1,
    compress: (_codec, plain) => gzipSync(plain, { level: 1 }),
  });
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
  return request("Produce", 9, { acks: -1, timeoutMs: 10_000, topicData });
}

/** Requests of other protocols, as from a client with the wrong port, and noise. */
export const garbage: readonly Buffer[] = [
  Buffer.from("GET / HTTP/1.1\r\nHost: localhost\r\nUser-Agent: curl/8.5.0\r\nAccept: */*\r\n\r\n"),
  // A TLS 1.2 ClientHello, cut off after its cipher suites.
  Buffer.from(`16030100a5010000a10303${"5a".repeat(32)}20${"a5".repeat(32)}0008130213031301c02f`, "hex"),
  Buffer.alloc(4096, 0xff),
  Buffer.from("SSH-2.0-OpenSSH_9.6\r\n"),
  framed(Buffer.alloc(1000, 0x41)),
];
