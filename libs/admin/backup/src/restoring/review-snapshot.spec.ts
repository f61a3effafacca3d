import type { Snapshot } from "../format/snapshot";
import type { StoredFiles } from "../format/stored-files";
import type { RestoreOptions } from "./plan";
import { reviewSnapshot } from "./review-snapshot";

const topic = (name: string) => ({ name, configs: {}, partitions: [{ files: [{ records: 1 }] }] });

it.each([
  ["sales", "its results were restored without its offsets in sales"],
  ["other", undefined],
])(
  "judges a tenant's application that reads %s, if sales is an alias whose offsets were hidden",
  async (input, problem) => {
    const snapshot = {
      time: new Date(0).toISOString(),
      activity: { topics: [], groups: [], blockedTopics: [] },
      topics: [topic("sums-n-changelog"), topic("sums-n-repartition")],
      groups: [{ groupId: "sums", offsets: [{ topic: "sums-n-repartition", partition: 0, offset: 1, metadata: "" }] }],
      offers: { tenant: "billing", made: [], aliases: [{ name: "sales" }] },
      workloads: [
        {
          kind: "streams",
          name: "sums",
          groups: ["sums"],
          inputs: [input],
          outputs: [],
          stateTopics: ["sums-n-changelog"],
        },
      ],
    } as unknown as Snapshot;
    const planned = { snapshot, plan: snapshot, stored: {} as StoredFiles, unseal: jest.fn(), liveTopics: [] };
    const { workloads } = await reviewSnapshot(planned, {} as RestoreOptions);
    expect(workloads.map((each) => each.problem)).toEqual([problem]);
  },
);
