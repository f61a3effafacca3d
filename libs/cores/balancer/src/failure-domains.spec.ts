import * as fc from "fast-check";
import { planReassignment } from "./reassign-plan";
import { planRebalance } from "./rebalance-plan";

const clusters = fc
  .record({ machines: fc.array(fc.nat(4), { minLength: 3, maxLength: 12 }), racks: fc.nat(3) })
  .chain(({ machines, racks }) => {
    const brokers = machines.map((n, nodeId) => ({ nodeId, machine: `m${n}`, rack: racks ? `r${n % racks}` : null }));
    const replicas = fc.shuffledSubarray([...machines.keys()], { minLength: 1, maxLength: 3 });
    return fc.array(fc.record({ replicas, bytes: fc.nat(1000) }), { maxLength: 40, size: "max" }).map((list) => ({
      brokers,
      partitions: list.map((each, partition) => ({ topic: "t", partition, ...each })),
    }));
  });

it("every plan uses as many racks and machines for each partition as exist", async () => {
  await fc.assert(
    fc.property(clusters, fc.integer({ min: 1, max: 3 }), ({ brokers, partitions }, factor) => {
      const { moves } = planRebalance(partitions, brokers);
      const rebalanced = partitions.map(
        (each) => moves.find(({ partition }) => partition === each.partition)?.to ?? each.replicas,
      );
      const all = [...rebalanced, ...planReassignment(partitions, brokers, factor)];
      for (const level of ["rack", "machine"] as const) {
        const count = (ids: Iterable<number>) => new Set([...ids].map((id) => brokers[id]![level])).size;
        expect(all.filter((ids) => count(ids) < Math.min(ids.length, count(brokers.keys())))).toEqual([]);
      }
    }),
    { seed: 1, numRuns: 300 },
  );
});
