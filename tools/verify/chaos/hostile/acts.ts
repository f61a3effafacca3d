// What hostile clients do. Each act is repeated, with its own connections, which it closes at the end.
import { connect, type Socket } from "node:net";
import { delay } from "../cluster/machine";
import { announced, emptyElements, garbage, headerTags, packedTopic, request, unpacks } from "./frames";

export interface Act {
  name: string;
  /** Pause between two repetitions. Unit: ms. */
  everyMs: number;
  /** Runs the act once against the gateway at `host:port`. */
  run(gateway: string): Promise<ActResult | void>;
}

/** The gateway neither answered a request in time nor closed the connection. */
export type ActResult = "unanswered";

const longestTimeoutMs = 2 ** 31 - 1;
/** How long an act waits for an answer. */
const patienceMs = 20_000;

function open(gateway: string): Promise<Socket> {
  const colon = gateway.lastIndexOf(":");
  const socket = connect({ host: gateway.slice(0, colon), port: Number(gateway.slice(colon + 1)) });
  // The server may refuse connections; the next repetition tries again.
  socket.on("error", () => undefined);
  return new Promise((resolve) => socket.once("connect", () => resolve(socket)).once("close", () => resolve(socket)));
}

/** Opens `count` connections, sends `bytes` on each, and closes them after `stay.ms`. */
async function crowd(
  gateway: string,
  count: number,
  bytes: Uint8Array,
  stay: { ms: number; reads: boolean },
): Promise<void> {
  const sockets = await Promise.all(Array.from({ length: count }, () => open(gateway)));
  for (const socket of sockets) {
    if (stay.reads) socket.resume();
    else socket.pause();
    if (bytes.length > 0) socket.write(bytes);
  }
  await delay(stay.ms);
  for (const socket of sockets) socket.destroy();
}

/** Sends one request and waits for the answer or the end of the connection. */
async function ask(gateway: string, bytes: Uint8Array): Promise<void> {
  const socket = await open(gateway);
  const answered = new Promise((resolve) => socket.once("data", resolve).once("close", resolve));
  socket.write(bytes);
  await Promise.race([answered, delay(patienceMs)]);
  socket.destroy();
}

// Built at startup, so that the CPU time for it is not spent during the measurement.
const emptyNames = emptyElements(12_000_000);
const tags = headerTags(1_000_000);
const packed = unpacks(packedTopic, 250_000_000);
const apiVersions = request("ApiVersions", 3, { clientSoftwareName: "x", clientSoftwareVersion: "1" });
const manyRequests = Buffer.concat(Array<Buffer>(5_000).fill(apiVersions));
let groups = 0;

export const acts: readonly Act[] = [
  {
    name: "announces lengths and sends nothing",
    everyMs: 500,
    run: async (gateway) => {
      const lengths = [104_857_600, 104_857_600, 58_720_256];
      await Promise.all(lengths.map((length) => crowd(gateway, 1, announced(length), { ms: 5_000, reads: true })));
    },
  },
  {
    name: "reads no answers",
    everyMs: 500,
    run: (gateway) => crowd(gateway, 100, manyRequests, { ms: 15_000, reads: false }),
  },
  {
    name: "sends 12 million empty elements",
    everyMs: 3_000,
    run: (gateway) => ask(gateway, emptyNames),
  },
  { name: "sends a million header tags", everyMs: 2_000, run: (gateway) => ask(gateway, tags) },
  {
    name: "subscribes by an expression of 30 KB",
    everyMs: 3_000,
    run: async (gateway) => {
      const heartbeat = {
        groupId: `expression-${groups++}`,
        memberId: "a-member-of-the-group",
        memberEpoch: 0,
        rebalanceTimeoutMs: 30_000,
        subscribedTopicNames: [],
        subscribedTopicRegex: `${"a?".repeat(15_000)}b`,
        topicPartitions: [],
      };
      await ask(gateway, request("ConsumerGroupHeartbeat", 1, heartbeat));
    },
  },
  {
    name: "writes a batch that unpacks to 250 MB",
    everyMs: 2_000,
    run: (gateway) => ask(gateway, packed),
  },
  { name: "joins a group twice", everyMs: 1_000, run: joinTwice },
  {
    name: "comes and goes",
    everyMs: 100,
    run: async (gateway) => {
      for (const socket of await Promise.all(Array.from({ length: 20 }, () => open(gateway)))) socket.resetAndDestroy();
    },
  },
  {
    name: "sends a byte a second",
    everyMs: 500,
    run: async (gateway) => {
      const sockets = await Promise.all(Array.from({ length: 50 }, () => open(gateway)));
      const bytes = request("Metadata", 12, { topics: [] });
      for (let at = 0; at < 15; at++) {
        for (const socket of sockets) socket.write(bytes.subarray(at, at + 1));
        await delay(1_000);
      }
      for (const socket of sockets) socket.destroy();
    },
  },
  {
    name: "connects and says nothing",
    everyMs: 500,
    run: (gateway) => crowd(gateway, 300, new Uint8Array(), { ms: 20_000, reads: true }),
  },
  {
    name: "speaks other protocols",
    everyMs: 500,
    run: async (gateway) =>
      void (await Promise.all(garbage.map((bytes) => crowd(gateway, 3, bytes, { ms: 2_000, reads: true })))),
  },
  {
    name: "allows the longest time-outs",
    everyMs: 1_000,
    run: async (gateway) => {
      const fetch = { maxWaitMs: longestTimeoutMs, minBytes: longestTimeoutMs, topics: [] };
      const create = { timeoutMs: longestTimeoutMs, topics: [], validateOnly: true };
      const both = Buffer.concat([request("Fetch", 12, fetch), request("CreateTopics", 7, create)]);
      await crowd(gateway, 10, both, { ms: 5_000, reads: true });
    },
  },
];

/**
 * Sends JoinGroup twice and a heartbeat without waiting for answers. The gateway has to answer all three or close the connection.
 * The group's rebalance ends after 6 s.
 */
async function joinTwice(gateway: string): Promise<ActResult | void> {
  const groupId = `twice-${groups++}`;
  // Before version 4 a member can join without a member id.
  const join = request("JoinGroup", 3, {
    groupId,
    sessionTimeoutMs: 6_000,
    rebalanceTimeoutMs: 6_000,
    memberId: "",
    protocolType: "consumer",
    protocols: [{ name: "range", metadata: new Uint8Array(10) }],
  });
  const socket = await open(gateway);
  let bytes = Buffer.alloc(0);
  let answers = 0;
  socket.on("data", (data: Buffer) => {
    bytes = Buffer.concat([bytes, data]);
    while (bytes.length >= 4 && bytes.length >= 4 + bytes.readInt32BE(0)) {
      bytes = bytes.subarray(4 + bytes.readInt32BE(0));
      answers++;
    }
  });
  socket.write(Buffer.concat([join, join, request("Heartbeat", 3, { groupId, generationId: 1, memberId: "x" })]));
  for (let waited = 0; waited < 25_000 && answers < 3 && !socket.destroyed; waited += 250) await delay(250);
  const isRight = answers === 3 || socket.destroyed;
  socket.destroy();
  return isRight ? undefined : "unanswered";
}
