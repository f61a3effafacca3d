import type { Observed } from "../planner/resource";
import { readerFor, type Target } from "./driver";

const resources = (length: number) => Array.from({ length }, (_, i) => ({ type: "acl" as const, name: `a${i}` }));

/** Returns where each resource came from, and the number of listings. */
async function sourcesOf(count: number, listing: () => Promise<Map<string, Observed>>) {
  const readAll = jest.fn(listing);
  const drivers = { acl: { read: () => Promise.resolve({ fields: { from: "read" } }), readAll } };
  const read = readerFor(resources(count), drivers as unknown as Target["drivers"]);
  const found = await Promise.all(resources(count).map(read));
  return { sources: found.map((each) => each?.fields.from), listings: readAll.mock.calls.length };
}

const listed = (count: number) => () =>
  Promise.resolve(new Map(resources(count).map(({ name }) => [name, { fields: { from: "listing" } }])));
const some = (length: number, source: string) => Array.from({ length }, () => source);

it("takes many resources from one listing, and reads those that it lacks", async () => {
  expect(await sourcesOf(40, listed(39))).toEqual({ sources: [...some(39, "listing"), "read"], listings: 1 });
});

it("reads a few resources without a listing", async () => {
  expect(await sourcesOf(3, listed(3))).toEqual({ sources: some(3, "read"), listings: 0 });
});

it("reads each resource if the listing is denied", async () => {
  expect(await sourcesOf(40, () => Promise.reject(new Error("denied")))).toEqual({
    sources: some(40, "read"),
    listings: 1,
  });
});
