import { BatchSampler } from "./batch-sampler";

it.each([1, 2, 16])("estimates each of %i alternating topics from few batches, and notices a rare topic", (topics) => {
  const sampler = new BatchSampler();
  const weights = Array.from({ length: 16_000 }, (_, i) => sampler.weightOf(String.fromCharCode(65 + (i % topics)), 0));
  expect(weights.filter(Boolean).length).toBeLessThan(1_200);
  const first = weights.reduce((sum, weight, i) => (i % topics === 0 ? sum + weight : sum), 0);
  expect((first * topics) / weights.length).toBeCloseTo(1, 1);
  expect(sampler.weightOf("Z", 0)).toBe(1);
});
