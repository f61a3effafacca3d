// Workers and share consumers against a scripted node. The tests move the clock instead of blocking the event loop.
import { KafkaError } from "@moldau/base";
import { until, useStallFreeTime } from "@moldau/e2e-support";
import {
  readDescribeConfigsRequest,
  readDescribeShareGroupOffsetsRequest,
  readFindCoordinatorRequest,
  readMetadataRequest,
  readShareAcknowledgeRequest,
  readShareFetchRequest,
  readShareGroupHeartbeatRequest,
  type ShareAcknowledgeRequest,
  writeDescribeConfigsResponse,
  writeDescribeShareGroupOffsetsResponse,
  writeFindCoordinatorResponse,
  writeMetadataResponse,
  writeShareAcknowledgeResponse,
  writeShareFetchResponse,
  writeShareGroupHeartbeatResponse,
} from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import { calls } from "../calls";
import { type ScriptedNode, serve, startScriptedNode } from "../testing/scripted-node";
import { createShareConsumer } from "./create-share-consumer";
import { createWorker } from "./create-worker";
import { shareCalls } from "./share-calls";

useStallFreeTime();

const host = "127.0.0.1";
const topicId = "AAAAAAAAAAAAAAAAAAAAAQ";
const LOCK_MS = 30_000;
const RENEW = 4;

let node: ScriptedNode;
let skippedMs = 0;
beforeEach(() => {
  const now = performance.now.bind(performance);
  jest.spyOn(performance, "now").mockImplementation(() => now() + skippedMs);
});
afterEach(async () => {
  jest.restoreAllMocks();
  await node.close();
});

interface Script {
  /** Returns the error code of a heartbeat. */
  onHeartbeat?(memberEpoch: number): number;
  onAcquired?(): void;
  onRenewal?(): Promise<void>;
}

/** Delivers `count` records in the first fetch, and accepts acknowledgements only while their locks last. */
async function startQueue(count: number, script: Script = {}) {
  const lockedAtMs: number[] = [];
  const accepted: number[] = [];
  const warnings: string[] = [];
  const apply = (topics: ShareAcknowledgeRequest["topics"]): number => {
    const acknowledgements = (topics[0]?.partitions[0]?.acknowledgementBatches ?? []).flatMap((batch) =>
      [...lockedAtMs.keys()]
        .filter((offset) => offset >= batch.firstOffset && offset <= batch.lastOffset)
        .map((offset) => ({ offset, type: batch.acknowledgeTypes[0] })),
    );
    const nowMs = performance.now();
    if (acknowledgements.some(({ offset }) => nowMs >= lockedAtMs[offset]! + LOCK_MS)) {
      return KafkaError.INVALID_RECORD_STATE;
    }
    for (const { offset, type } of acknowledgements) {
      if (type === RENEW) lockedAtMs[offset] = nowMs;
      else accepted.push(offset);
    }
    return KafkaError.NONE;
  };
  const deliver = () => {
    if (lockedAtMs.length > 0) return { records: new Uint8Array() };
    lockedAtMs.push(...new Array<number>(count).fill(performance.now()));
    script.onAcquired?.();
    const records = buildBatch({ records: lockedAtMs.map(() => ({ value: Buffer.from("job"), timestamp: 1 })) });
    return { records, acquiredRecords: [{ firstOffset: 0, lastOffset: count - 1, deliveryCount: 1 }] };
  };
  const responseWith = <P>(partition: P) => ({
    acquisitionLockTimeoutMs: LOCK_MS,
    responses: [{ topicId, partitions: [{ partitionIndex: 0, ...partition }] }],
  });
  node = await startScriptedNode([
    serve(calls.metadata, readMetadataRequest, writeMetadataResponse, () => ({
      brokers: [{ nodeId: 1, host, port: node.port }],
      topics: [{ name: "jobs", topicId, partitions: [{ partitionIndex: 0, leaderId: 1 }] }],
    })),
    serve(calls.findCoordinator, readFindCoordinatorRequest, writeFindCoordinatorResponse, () => ({
      coordinators: [{ key: "g", nodeId: 1, host, port: node.port }],
    })),
    serve(calls.describeConfigs, readDescribeConfigsRequest, writeDescribeConfigsResponse, () => ({ results: [{}] })),
    serve(
      shareCalls.describeOffsets,
      readDescribeShareGroupOffsetsRequest,
      writeDescribeShareGroupOffsetsResponse,
      () => ({
        groups: [{ groupId: "g" }],
      }),
    ),
    serve(shareCalls.heartbeat, readShareGroupHeartbeatRequest, writeShareGroupHeartbeatResponse, (request) => ({
      errorCode: script.onHeartbeat?.(request.memberEpoch) ?? 0,
      memberEpoch: 1,
      heartbeatIntervalMs: script.onHeartbeat ? 10 : 60_000,
      assignment: { topicPartitions: [{ topicId, partitions: [0] }] },
    })),
    serve(shareCalls.fetch, readShareFetchRequest, writeShareFetchResponse, ({ topics }) =>
      responseWith({ acknowledgeErrorCode: apply(topics), ...deliver() }),
    ),
    serve(shareCalls.acknowledge, readShareAcknowledgeRequest, writeShareAcknowledgeResponse, async (request) => {
      const errorCode = apply(request.topics);
      if (request.isRenewAck) await script.onRenewal?.();
      return responseWith({ errorCode });
    }),
  ]);
  const onWarning = (message: string) => void warnings.push(message);
  return { options: { bootstrap: [`${host}:${node.port}`], groupId: "g", onWarning }, accepted, warnings };
}

it.each([0.4, 0.6])("keeps the locks of jobs that each block the event loop for %d of the lock", async (share) => {
  const { options, accepted, warnings } = await startQueue(4);
  const worker = createWorker({ ...options, topics: ["jobs"], concurrency: 4 });
  const running = worker.run(() => (skippedMs += share * LOCK_MS));
  await until(() => accepted.length === 4 || warnings.length > 0);
  await Promise.all([worker.close(), running]);
  expect({ accepted, warnings }).toEqual({ accepted: [0, 1, 2, 3], warnings: [] });
});

it("runs a waiting job whose lock seemed to expire while its renewal was in flight", async () => {
  let finishFirstJob: (() => void) | undefined;
  const { options, accepted, warnings } = await startQueue(2, {
    async onRenewal() {
      if (finishFirstJob === undefined) return;
      skippedMs += 0.7 * LOCK_MS;
      finishFirstJob();
      finishFirstJob = undefined;
      await new Promise((resolve) => setImmediate(resolve));
    },
  });
  const worker = createWorker({ ...options, topics: ["jobs"] });
  const running = worker.run(({ offset }) => {
    if (offset > 0) return undefined;
    setImmediate(() => (skippedMs += 0.35 * LOCK_MS));
    return new Promise<void>((resolve) => (finishFirstJob = resolve));
  });
  await until(() => accepted.includes(0));
  await Promise.all([worker.close(), running]);
  expect({ accepted, warnings }).toEqual({ accepted: [0, 1], warnings: [] });
});

it("renews at once the locks of a fetch whose response is read late", async () => {
  const { options, accepted } = await startQueue(1, { onAcquired: () => (skippedMs += 0.8 * LOCK_MS) });
  await using consumer = createShareConsumer({ ...options, renewLocks: true });
  await consumer.subscribe(["jobs"]);
  const [record] = await consumer.poll(10_000);
  await consumer.commit();
  skippedMs += 0.25 * LOCK_MS;
  consumer.acknowledge(record!);
  await consumer.commit();
  expect(accepted).toEqual([0]);
});

it("joins again if its group was deleted", async () => {
  const epochs: number[] = [];
  const onHeartbeat = (epoch: number) => (epochs.push(epoch) === 2 ? KafkaError.GROUP_ID_NOT_FOUND : 0);
  const { options } = await startQueue(1, { onHeartbeat });
  const worker = createWorker({ ...options, topics: ["jobs"] });
  await Promise.all([worker.run(() => undefined), until(() => epochs.length >= 4).then(() => worker.close())]);
  expect(epochs.slice(0, 4)).toEqual([0, 1, 0, 1]);
});

it("waits for a group that is held for longer than the timeout, and warns", async () => {
  let isHeld = true;
  const onHeartbeat = () => (isHeld ? KafkaError.COORDINATOR_LOAD_IN_PROGRESS : 0);
  const { options, accepted, warnings } = await startQueue(1, { onHeartbeat });
  const worker = createWorker({ ...options, topics: ["jobs"], timeoutMs: 2_000 });
  const release = async () => {
    await until(() => warnings.length > 0);
    isHeld = false;
    await until(() => accepted.length > 0);
    await worker.close();
  };
  await Promise.all([worker.run(() => undefined), release()]);
  expect(warnings).toEqual([expect.stringMatching(/COORDINATOR_LOAD_IN_PROGRESS.*still retrying.*source cluster/)]);
  expect(accepted).toEqual([0]);
});

it("warns when it closes if an acknowledgement has failed", async () => {
  const { options, warnings } = await startQueue(1);
  const consumer = createShareConsumer(options);
  await consumer.subscribe(["jobs"]);
  const [record] = await consumer.poll(10_000);
  consumer.acknowledge(record!);
  skippedMs += LOCK_MS;
  await consumer.close();
  expect(warnings).toEqual([
    expect.stringMatching(/^acknowledged records may be delivered again: the lock has expired/),
  ]);
});
