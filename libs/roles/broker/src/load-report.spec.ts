import type { RoleContext } from "@moldau/host";
import { emptyImage } from "@moldau/metadata";
import { LoadReporter } from "./load-report";
import type { HostedPartition } from "./partitions/hosted-partition";

const COUNT = 30_000;

it("reports everything once, and then looks only at the partitions with traffic and a few others", async () => {
  const sizes = Array<number>(COUNT).fill(10);
  let looks = 0;
  const hosted = sizes.map((_, partition) => {
    const log = {
      get sizeBytes() {
        looks++;
        return sizes[partition];
      },
    };
    return { topicId: "t", partition, log, replica: { isLeader: true } } as unknown as HostedPartition;
  });
  const context = { clock: { monotonicMs: () => 0 }, incarnationId: "a", observer: { image: emptyImage() } };
  const partitions = {
    *all() {
      yield* hosted;
    },
    get: () => undefined,
  };
  const store = { directories: () => [], futureLogs: () => [] };
  const reporter = new LoadReporter(context as unknown as RoleContext<"broker">, partitions, store as never);
  const first = await reporter.report({ previousId: "" });
  expect(first.partitions.length).toBe(COUNT);

  looks = 0;
  sizes[5] = 0;
  reporter.noteProduced(hosted[20_000]!, 7);
  reporter.noteConsumed(hosted[20_000]!, 9);
  expect((await reporter.report({ previousId: first.id })).partitions).toMatchObject([
    { partition: 20_000, producedBytes: 7, consumedBytes: 9 },
    { partition: 5, sizeBytes: 0 },
  ]);
  expect(looks).toBeLessThan(COUNT / 100);

  // The caller has missed the second report.
  expect((await reporter.report({ previousId: first.id })).partitions.length).toBe(COUNT);
});
