import { BrokerDefinition, ReadReply, ReadRequest } from "@moldau/contracts";
import { simulateDelay, until } from "@moldau/e2e-support";
import { messageMemory } from "./pipe/message-memory";
import { createServiceRegistry } from "./registry";
import { type Service } from "./service";
import { peersTo, serve } from "./testing/served-peers";
import { broker, context } from "./testing/services";

afterEach(() => jest.restoreAllMocks());

it("frees the memory of a reply once gRPC has copied it, never before", async () => {
  const services = createServiceRegistry();
  const empty = ReadReply.decode(Uint8Array.of(0x0a, 0)).partitions[0]!;
  let given = 0;
  const read: Service<typeof BrokerDefinition>["read"] = async (request, call) => {
    const records = Buffer.alloc(300_000, request.maxWaitMs);
    call.lend!(() => {
      records.fill(255);
      given++;
    });
    return { partitions: [{ ...empty, records: [records] }] };
  };
  services.offer(BrokerDefinition, broker({ read }));
  const { port } = await serve(services);
  const peers = peersTo({ 1: port });
  const request = ReadRequest.decode(new Uint8Array());
  const ids = Array.from({ length: 60 }, (_, i) => i + 1);
  const replies = await Promise.all(ids.map((id) => peers.broker(1).read({ ...request, maxWaitMs: id }, context())));
  replies.forEach(({ partitions }, i) => {
    const records = Buffer.concat(partitions[0]!.records);
    expect(records.equals(Buffer.alloc(300_000, ids[i]))).toBe(true);
  });
  await until("the lent memory", () => given === ids.length);
});

it("reuses the memory of a large reply only after the caller has freed it", async () => {
  // A pool that other tests have filled drops returned buffers, and so does its periodic shrinking.
  while (messageMemory.idleBytes > 0) messageMemory.shrink();
  jest.spyOn(messageMemory, "shrink").mockReturnValue(undefined);
  const services = createServiceRegistry();
  const empty = ReadReply.decode(Uint8Array.of(0x0a, 0)).partitions[0]!;
  const read: Service<typeof BrokerDefinition>["read"] = async (request) => ({
    partitions: [{ ...empty, records: [Buffer.alloc(300_000, request.maxWaitMs)] }],
  });
  services.offer(BrokerDefinition, broker({ read }));
  const { port } = await serve(services);
  const peers = peersTo({ 1: port });
  const request = ReadRequest.decode(new Uint8Array());
  let giveBacks: (() => void)[] = [];
  const ask = async (id: number) => {
    const lend = (giveBack: () => void) => void giveBacks.push(giveBack);
    const reply = await peers.broker(1).read({ ...request, maxWaitMs: id }, { ...context(), lend });
    return reply.partitions[0]!.records[0]!;
  };
  const used = new Set<ArrayBufferLike>();
  for (let round = 0; round < 5; round++) {
    const ids = Array.from({ length: 8 }, (_, i) => 1 + i + 8 * round);
    const records = await Promise.all(ids.map(ask));
    records.forEach((each, i) => expect(Buffer.from(each).equals(Buffer.alloc(300_000, ids[i]))).toBe(true));
    for (const { buffer } of records) used.add(buffer);
    expect(giveBacks).toHaveLength(8);
    for (const giveBack of giveBacks) giveBack();
    giveBacks = [];
  }
  // Both ends are in this process and share the pool.
  expect(used.size).toBeLessThanOrEqual(16);
});

it("leaves every reply unchanged until its caller has freed it, whatever its size", async () => {
  const services = createServiceRegistry();
  const empty = ReadReply.decode(Uint8Array.of(0x0a, 0)).partitions[0]!;
  /** Sizes of all classes of the pool, and larger than any. */
  const sizeOf = (id: number) => [200, 40_000, 70_000, 300_000, 1_100_000, 2_500_000, 5_000_000][(id * 31) % 7]! + id;
  const read: Service<typeof BrokerDefinition>["read"] = async (request, call) => {
    const records = Buffer.alloc(sizeOf(request.maxWaitMs), `reply ${request.maxWaitMs};`);
    call.lend!(() => records.fill(255));
    return { partitions: [{ ...empty, records: [records] }] };
  };
  services.offer(BrokerDefinition, broker({ read }));
  const { port } = await serve(services);
  const peers = peersTo({ 1: port });
  const request = ReadRequest.decode(new Uint8Array());
  let next = 1;
  const caller = async () => {
    while (next <= 250) {
      const id = next++;
      const giveBacks: (() => void)[] = [];
      const lend = (giveBack: () => void) => void giveBacks.push(giveBack);
      const reply = await peers.broker(1).read({ ...request, maxWaitMs: id }, { ...context(), lend });
      const records = Buffer.from(reply.partitions[0]!.records[0]!);
      const view = reply.partitions[0]!.records[0]!;
      expect(records.equals(Buffer.alloc(sizeOf(id), `reply ${id};`))).toBe(true);
      await simulateDelay(id % 9);
      expect(records.equals(view)).toBe(true);
      for (const giveBack of giveBacks) giveBack();
    }
  };
  await Promise.all(Array.from({ length: 12 }, caller));
  expect(next).toBeGreaterThan(250);
});
