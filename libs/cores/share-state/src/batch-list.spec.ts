import { SeededRandom } from "@moldau/base";
import { BatchList } from "./batch-list";
import { combineBatches, copyBatch, type StateBatch } from "./state-batches";

/** One line for each offset. Finished records may be merged whatever their counts. */
function byOffset(batches: readonly StateBatch[]): string {
  const lines = batches.flatMap(({ firstOffset, lastOffset, ...state }) => {
    const text = state.deliveryState === 2 ? "finished" : JSON.stringify(state);
    return Array.from({ length: lastOffset - firstOffset + 1 }, (_, i) => `${firstOffset + i} ${text}`);
  });
  return lines.join("\n");
}

it.each([1, 2, 3])("a list in packed blocks equals a plain list, with seed %i", (seed) => {
  const random = new SeededRandom(seed);
  const draw = (lengthMax: number): StateBatch => {
    const firstOffset = random.below(8_000);
    return copyBatch({
      firstOffset,
      lastOffset: firstOffset + random.below(lengthMax),
      deliveryState: random.pick([0, 0, 2, 3]),
      deliveryCount: random.below(3),
      notBeforeMs: 1.8e12 + random.below(1e6),
      isScheduled: random.chance(0.2),
      interruptions: random.below(2),
      failure: random.chance(0.001) ? "Error" : "",
    });
  };
  let [list, plain] = [BatchList.empty, [] as readonly StateBatch[]];
  for (let step = 0; step < 30; step++) {
    const changes = step === 0 ? Array.from({ length: 3_000 }, () => draw(2)) : [draw(1), draw(5), draw(1_500)];
    list = list.with(changes, 100 * step);
    plain = combineBatches(plain, changes, 100 * step);
    if (step % 10 === 9) expect(byOffset(list.page(0, Infinity).stateBatches)).toBe(byOffset(plain));
  }
});
