// Monitoring tools must report the actual lag.
import { holdsWithin } from "@moldau/e2e-support";
import { clients } from "../clients.mjs";
import { assert, b64, runTask } from "../harness.mjs";
import { contextOf } from "./context.mjs";

const partitionCount = 3;
const perPartition = 100;

export function lagCases({ client, cluster, prefix, create, run, out, dir }) {
  if (!client.readsLag) return [];
  return [
    [
      "lag",
      async () => {
        const topic = await create(`${prefix}-lag`, partitionCount);
        const group = `${prefix}-lag`;
        const writer = clients.find((each) => each.ready && !each.choosesPartition && !each.cannotCreate);
        const writing = contextOf({ client: writer, cluster, dir, prefix });
        const batch = (name, count) =>
          Array.from({ length: count * partitionCount }, (_, i) => ({
            k: null,
            v: b64(`${name}-${i}`),
            h: [],
            p: i % partitionCount,
          }));
        await writing.produce(topic, batch("a", perPartition));
        const reading = { op: "consumeGroup", bootstrap: cluster.bootstrap, topic, group };
        const all = perPartition * partitionCount;
        await runTask(writer, { ...reading, out: out("lag-all"), count: all, idleMs: 30_000 }).finished;
        const seen = [await lagsOf({ run, topic, group, wanted: 0, end: perPartition })];
        await writing.produce(topic, batch("b", 20));
        seen.push(await lagsOf({ run, topic, group, wanted: 20, end: perPartition + 20 }));
        if (client.resetsOffsets) {
          await run({ op: "resetOffsets", topic, group, offset: 40 }).finished;
          seen.push(await lagsOf({ run, topic, group, wanted: 80, end: perPartition + 20 }));
        }
        return seen.join("; ");
      },
    ],
  ];
}

/** Repeats until the tool reports the expected lag for every partition; some tools update only at intervals. */
async function lagsOf({ run, topic, group, wanted, end }) {
  let said;
  const isRight = () =>
    said?.length === partitionCount && said.every((at) => at.lag === wanted && at.current === end - wanted);
  await holdsWithin(async () => {
    said = (await run({ op: "lag", topic, group }).finished).partitions;
    return isRight();
  }, 60_000);
  assert(
    isRight(),
    `lag should be ${wanted} at end offset ${end} in each partition, but the tool reports ${JSON.stringify(said)}`,
  );
  return `${wanted} of ${end}`;
}
