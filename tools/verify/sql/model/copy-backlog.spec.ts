import type { Admin } from "@moldau/client";
import { CopyBacklog } from "./copy-backlog";

const waitFor = (topic: string) => `The query holds records back, because earlier ones may still arrive in ${topic}.`;

/** The input ends at offset 9. Each sample finds the next of the offsets. */
async function committedAt(...offsets: number[]): Promise<CopyBacklog> {
  const admin = {
    listGroups: () => Promise.resolve([{ groupId: "seed1-query_CTAS_COPIED_ITEMS_1" }]),
    listTopics: () => Promise.resolve([]),
    describeTopics: () => Promise.resolve([{ name: "items", partitions: [{ partition: 0 }] }]),
    committedOffsets: () => Promise.resolve([{ topic: "items", partition: 0, offset: offsets.shift() }]),
    listOffsets: () => Promise.resolve(new Map([["items-0", 9]])),
  };
  const backlog = new CopyBacklog(admin as unknown as Admin, "seed1");
  await backlog.sample();
  return backlog;
}

afterEach(() => jest.restoreAllMocks());

it("explains only a wait for the copy that is behind, and only shortly after the sample", async () => {
  const now = jest.spyOn(performance, "now").mockReturnValue(0);
  const backlog = await committedAt(4);
  expect(backlog.explains(waitFor("COPIED_ITEMS"))).toBe(true);
  expect(backlog.explains(waitFor("COPIED_ORDERS"))).toBe(false);
  expect(backlog.explains("COPIED_ITEMS may be out of date.")).toBe(false);
  now.mockReturnValue(15_000);
  expect(backlog.explains(waitFor("COPIED_ITEMS"))).toBe(false);
});

it("explains nothing without a backlog", async () => {
  expect((await committedAt(9)).explains(waitFor("COPIED_ITEMS"))).toBe(false);
});

it.each([
  [5, true],
  [4, false],
])("explains a long backlog only if the copy advances (from offset 4 to %i)", async (offset, isExplained) => {
  const now = jest.spyOn(performance, "now").mockReturnValue(0);
  const backlog = await committedAt(4, offset);
  now.mockReturnValue(30_000);
  await backlog.sample();
  expect(backlog.explains(waitFor("COPIED_ITEMS"))).toBe(isExplained);
});
