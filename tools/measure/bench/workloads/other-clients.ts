// Clients that users have. On the same two cores they need more CPU than the system: the throughput is what a user gets, and the
// system's CPU time is what can be compared.
import { metered } from "../figures/meter";
import type { Figures } from "../measurement";
import type { OtherClient } from "../clients/client";
import { base } from "./produce";
import { type Bench, GB, type Outcome } from "./step";
import { withTopic } from "./topic";

/** Writes records with this client, then reads them with it. */
export function otherClient(client: OtherClient, part: number): (bench: Bench) => Promise<Outcome[]> {
  return (bench) =>
    withTopic(bench, base.partitions, async (topic) => {
      const { recordBytes, batchBytes } = base;
      const records = Math.round(bench.amounts.clientRecords * part);
      const { bootstrap } = bench.system;
      const task = { bootstrap, topic: topic.name, records, recordBytes, batchBytes, group: topic.name };
      const outcomes: Outcome[] = [];
      for (const role of ["produce", "consume"] as const) {
        const { result, systemCpuSeconds, memoryMb, processes } = await metered(bench.system, () => client[role](task));
        const gb = ((result.records ?? records) * recordBytes) / GB;
        const figures: Figures = { ...result, cpuSecondsPerGb: systemCpuSeconds / gb, memoryMb };
        outcomes.push({ point: role, figures, processes });
      }
      return outcomes;
    });
}

/** Writes records of 100 B with this client, each in a request of its own. One partition, or clients would join several batches. */
export function smallRequestsOf(
  client: Pick<OtherClient, "produce">,
  part: number,
): (bench: Bench) => Promise<Outcome> {
  return (bench) =>
    withTopic(bench, 1, async ({ name: topic }) => {
      const records = Math.round(bench.amounts.clientRecords * part);
      const { bootstrap } = bench.system;
      const task = { bootstrap, topic, records, recordBytes: 100, batchBytes: 100, group: topic };
      const { result, systemCpuSeconds, processes } = await metered(bench.system, () => client.produce(task));
      const figures = {
        requestsPerSecond: result.recordsPerSecond!,
        cpuUsPerRequest: (systemCpuSeconds * 1e6) / records,
        cpuSecondsPerGb: systemCpuSeconds / ((records * task.recordBytes) / GB),
      };
      return { figures, processes };
    });
}
