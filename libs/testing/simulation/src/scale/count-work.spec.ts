import { countWork } from "./count-work";

const BROKERS = 3;

it("does a bounded amount of work for each partition that an event concerns, and none for the others", async () => {
  const partitions = 300;
  const work = await countWork({ brokers: BROKERS, gateways: 1, partitions, idleMs: 65_000 });
  const replicas = BROKERS * partitions;
  for (const { fetched } of [work.create, work.kill, work.restart]) expect(fetched / partitions).toBeLessThan(15);
  expect(work.create.diskCalls / replicas).toBeLessThan(12);
  expect(work.create.syncs / replicas).toBeLessThan(1.2);
  expect(work.restart.syncs / partitions).toBeLessThan(8);
  for (const { syncs } of [work.idle, work.kill, work.delete]) expect(syncs).toBeLessThan(partitions / 2);
  expect(work.idle).toMatchObject({ fetched: 0, pushes: 0, metadata: 0 });
  expect(work.writeOne.fetched).toBe(0);
}, 120_000);
