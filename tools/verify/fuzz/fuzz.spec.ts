// A short run of `npm run verify -- fuzz` with a fixed seed, so that the result is the same every time.
import { FrameMaker } from "./frame-maker";
import { fuzz } from "./fuzz";

it("every decoder reads or refuses each frame, within its limits for memory and CPU time", () => {
  const { finding, accepted, refused, frames } = fuzz({ seed: 1, from: 0, frames: 100_000 });
  expect(finding).toBeUndefined();
  expect(accepted + refused).toBe(frames);
  // The frames are a useful test only if many are accepted and many are refused.
  expect(accepted).toBeGreaterThan(frames / 10);
  expect(refused).toBeGreaterThan(frames / 10);
});

it("makes the same frame from the same seed and number, regardless of earlier frames", () => {
  const maker = new FrameMaker(3);
  const inARow = Array.from({ length: 40 }, (_, number) => maker.make(number).bytes);
  for (const number of [37, 5, 16]) expect(new FrameMaker(3).make(number).bytes.equals(inARow[number]!)).toBe(true);
  expect(new FrameMaker(4).make(37).bytes.equals(inARow[37]!)).toBe(false);
});
