import type { Admin } from "@moldau/client";
import { CopyBacklog } from "./copy-backlog";

const waitFor = (topic: string) => `The query holds records back, because earlier ones may still arrive in ${topic}.`;

/** The input ends at offset 9. Each request returns the next of the committed offsets. */
async function afterOffsets(...offsets: number[]): Promise<CopyBacklog> {
  const admin = {
    listGroups: () => Promise.resolve([{ groupId: "seed1-query_CTAS_COPIED_ITEMS_1" }]),
    committedOffsets: () => Promise.resolve([{ topic: "items", partition: 0, offset: offsets.shift() }]),
    listOffsets: () => Promise.resolve(new Map([["items-0", 9]])),
  };
  const backlog = new CopyBacklog(admin as unknown as Admin, "seed1");
  await backlog.follow();
  return backlog;
}

afterEach(() => jest.restoreAllMocks());

it("explains only a wait for the copy that is behind, and only until that has caught up", async () => {
  const now = jest.spyOn(performance, "now").mockReturnValue(0);
  const backlog = await afterOffsets(4, 9);
  expect(backlog.explains(waitFor("COPIED_ITEMS"))).toBe(true);
  expect(backlog.explains(waitFor("COPIED_ORDERS"))).toBe(false);
  expect(backlog.explains("COPIED_ITEMS may be out of date.")).toBe(false);
  now.mockReturnValue(15_000);
  expect(backlog.explains(waitFor("COPIED_ITEMS"))).toBe(false);
});

it("explains nothing without a backlog", async () => {
  expect((await afterOffsets(9)).explains(waitFor("COPIED_ITEMS"))).toBe(false);
});
