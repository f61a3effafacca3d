import { responseNeeds } from "./response-needs";

it.each([
  // min, max, share, size, leaves records → room, missing
  ["waits for the minimum", 100, 1_000, 5_000, 30, false, 970, 70],
  ["is ready at the minimum", 100, 1_000, 5_000, 100, false, 900, 0],
  ["does not wait for more than the maximum", 9_000, 1_000, 5_000, 0, false, 1_000, 1_000],
  ["does not wait for more than its share of the memory", 9_000, 9_000, 5_000, 0, false, 5_000, 5_000],
  ["does not wait while its reader is behind", 900, 1_000, 5_000, 30, true, 970, 0],
  ["is not ready without a batch, which would make its reader spin", 900, 1_000, 5_000, 0, true, 1_000, 900],
  ["waits for a batch under a maximum of 0", 1, 0, 5_000, 0, false, 1, 1],
  ["never waits without a minimum", 0, 1_000, 5_000, 0, false, 1_000, 0],
])("a response %s", (_, minBytes, maxBytes, shareBytes, sizeBytes, leavesRecords, roomBytes, missingBytes) => {
  const needs = responseNeeds({ minBytes, maxBytes }, shareBytes, { sizeBytes, leavesRecords });
  expect(needs).toEqual({ roomBytes, missingBytes, takesAnyBatch: sizeBytes === 0 });
});
