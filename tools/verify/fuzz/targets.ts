import { join } from "node:path";
import { codecs, WireError } from "@moldau/contracts";
import {
  apis,
  groupRecords,
  HEADER_BUDGET,
  MAX_LONG_STRINGS,
  MAX_TAGS,
  ProtocolError,
  type ReadBudget,
  Reader,
  readRequestHeader,
  readResponseHeader,
  requestHeaderVersion,
  responseHeaderVersion,
  shareRecords,
  transactionRecords,
} from "@moldau/protocol";
import { CorruptBatchError, HEADER_BYTES, Layout, recordsOf, validateForAppend } from "@moldau/record-batch";
import { codecOf } from "../../../libs/wire/protocol/src/testing/table";
import { type Message, readSchemas } from "../../../libs/wire/protocol/src/testing/schema";
import { Bytes } from "./bytes";
import { KafkaMessages } from "./kafka-message";
import { loginTargets } from "./login-targets";
import { protobufFields } from "./protobuf-message";
import { sqlTarget } from "./sql-target";
import type { FrameRandom } from "./random";
import type { Meter, Target } from "./target";

const schemas = readSchemas(join(__dirname, "../../../libs/wire/protocol/schema"));
const out = new Bytes();
const isProtocolError = (error: unknown): boolean => error instanceof ProtocolError;

function readAll(reader: Reader, meters: Meter[], read: () => unknown): void {
  meters.push(reader);
  read();
  if (reader.remaining > 0) throw reader.error(`${reader.remaining} bytes too many`);
}

let writing: KafkaMessages | undefined;

function kafkaBytes(random: FrameRandom, damage: number, write: (messages: KafkaMessages) => void): Buffer {
  out.reset();
  writing ??= new KafkaMessages(out, random);
  writing.random = random;
  writing.damage = damage;
  write(writing);
  return out.copy();
}

function apiTargets(): Target[] {
  return schemas
    .flatMap(({ messages }) => messages)
    .filter(({ kind, key }) => (kind === "request" || kind === "response") && apis.has(key!))
    .flatMap((message) => versionsOf(message).map((version) => apiTarget(message, version)));
}

function versionsOf({ versions: { from, to } }: Message): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

function apiTarget(message: Message, version: number): Target {
  const api = apis.get(message.key!)!;
  const isRequest = message.kind === "request";
  const budget: ReadBudget = {
    elements: api.maxElements,
    memoryBytes: 128 * 2 ** 20,
    tags: MAX_TAGS,
    longStrings: MAX_LONG_STRINGS,
  };
  const flexibleHeader = isRequest
    ? requestHeaderVersion(api.key, version) === 2
    : responseHeaderVersion(api.key, version) === 1;
  return {
    name: `${message.name} v${version}`,
    make: (random, damage) =>
      kafkaBytes(random, damage, (messages) => {
        if (isRequest) {
          out.int16(api.key);
          out.int16(version);
        }
        out.int32(random.uint32());
        if (isRequest) {
          out.int16(4);
          out.fill(4, 99);
        }
        if (flexibleHeader) messages.tags();
        messages.write(message, version);
      }),
    read: isRequest
      ? (frame, meters) => {
          const header = new Reader(frame, 0, HEADER_BUDGET);
          meters.push(header);
          const { apiKey, apiVersion } = readRequestHeader(header);
          const body = new Reader(frame, header.offset, budget);
          readAll(body, meters, () => apis.get(apiKey)!.readRequest(body, apiVersion));
        }
      : (frame, meters) => {
          const reader = new Reader(frame, 0, budget);
          readAll(reader, meters, () => {
            readResponseHeader(reader, api.key, version);
            api.readResponse(reader, version);
          });
        },
    refuses: isProtocolError,
  };
}

/** Records of the coordinators' logs. Keys begin with their type, values with their version. */
function coordinatorTargets(): Target[] {
  const logs = { "group-log": groupRecords, "transaction-log": transactionRecords, "share-log": shareRecords };
  return Object.entries(logs).flatMap(([file, records]) => {
    const { messages } = schemas.find(({ name }) => name === file)!;
    const keys = messages.filter(({ kind }) => kind === "key");
    return messages
      .filter(({ kind }) => kind === "value")
      .flatMap((value) =>
        versionsOf(value).map((version): Target => {
          const key = keys.find((each) => each.key === value.key)!;
          return {
            name: `${value.name} v${version}`,
            // The frame begins with the length of the key.
            make: (random, damage) =>
              kafkaBytes(random, damage, (messages) => {
                out.int16(key.key!);
                messages.write(key, 0);
                out.sized(0, (size) => size);
                out.int16(version);
                messages.write(value, version);
              }),
            read: (frame) => {
              const reader = new Reader(frame);
              const keyBytes = reader.view(reader.uvarint());
              records.read(keyBytes, reader.rest());
            },
            refuses: isProtocolError,
          };
        }),
      );
  });
}

/** All other messages of the schema: metadata records, control records, and data that group members embed in requests. */
function otherTargets(): Target[] {
  const framed = new Set(["request", "response", "key", "value"]);
  return schemas
    .flatMap(({ messages }) => messages)
    .filter(({ kind }) => !framed.has(kind))
    .flatMap((message) => {
      const codec = codecOf(message.name);
      return versionsOf(message).map((version): Target => ({
        name: `${message.name} v${version}`,
        make: (random, damage) => kafkaBytes(random, damage, (each) => each.write(message, version)),
        read: (frame, meters) => {
          const reader = new Reader(frame);
          readAll(reader, meters, () => codec.read(reader, version));
        },
        refuses: isProtocolError,
      }));
    });
}

const rules = {
  maxMessageBytes: 1_048_588,
  compacted: false,
  logAppendTime: false,
  timestampBeforeMaxMs: Infinity,
  timestampAfterMaxMs: Infinity,
  nowMs: 0,
};

/** A record batch, validated as from a producer and then read as by a consumer. */
const batchTarget: Target = {
  name: "record batch",
  make(random, damage) {
    const length = (value: number) =>
      damage > 0 && random.oneIn(damage) ? random.pick([-1, 0, 1, value + 1, value - 1, 1000, 0x7fff_ffff]) : value;
    out.reset();
    out.fill(HEADER_BYTES, 0);
    const count = random.below(5);
    for (let i = 0; i < count; i++) {
      const start = out.length;
      out.byte(0);
      out.varint(random.below(1000));
      out.varint(i);
      for (let field = 0; field < 2; field++) {
        const size = random.below(20);
        out.varint(length(size));
        out.fill(size, 97);
      }
      const headers = damage > 0 && random.oneIn(damage) ? random.below(300) : random.below(3);
      out.varint(length(headers));
      for (let header = 0; header < headers; header++) {
        const size = random.below(4);
        out.varint(length(size));
        out.fill(size, 98);
        out.varint(length(0));
      }
      // Zigzag encoding doubles non-negative numbers.
      out.sized(start, (size) => 2 * length(size));
    }
    const frame = out.copy();
    frame.writeInt32BE(length(frame.length - 12), Layout.batchLength);
    frame[Layout.magic] = 2;
    frame.writeInt32BE(length(count - 1), Layout.lastOffsetDelta);
    frame.writeInt32BE(length(count), Layout.recordCount);
    return frame;
  },
  read(frame, meters) {
    validateForAppend(frame, rules);
    const meter = { memoryBytes: 0 };
    meters.push(meter);
    // Estimated size of a record with its key and value, and of a header.
    for (const { headers } of recordsOf(frame)) meter.memoryBytes += 384 + 256 * headers.length;
  },
  refuses: (error) => error instanceof CorruptBatchError,
};

/** Messages between roles with codecs in two passes. */
function contractTargets(): Target[] {
  return Object.entries(codecs).map(([name, codec]) => ({
    name,
    make(random, damage) {
      out.reset();
      protobufFields(out, random, damage);
      return out.copy();
    },
    read(frame) {
      codec.decode(frame);
    },
    refuses: (error) => error instanceof WireError,
  }));
}

/** All decoders of data from peers or disks. */
export const targets: readonly Target[] = [
  ...apiTargets(),
  ...coordinatorTargets(),
  ...otherTargets(),
  ...Array.from({ length: 60 }, () => batchTarget),
  ...contractTargets(),
  ...Array.from({ length: 10 }, () => loginTargets).flat(),
  ...Array.from({ length: 30 }, () => sqlTarget),
];

/** Whether the decoder has to accept every undamaged frame. Other targets generate frames without a schema, which may be invalid. */
export function isFromSchema(target: Target): boolean {
  return !(target.name in codecs) && target !== batchTarget;
}
