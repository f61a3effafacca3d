import { ResponseBuffers } from "./response-buffers";

const MB = 2 ** 20;
let nowMs = 0;

function withSpare(): { buffers: ResponseBuffers; spare: Uint8Array } {
  const buffers = new ResponseBuffers({ monotonicMs: () => nowMs });
  buffers.resize(MB);
  const spare = buffers.take(MB)!;
  buffers.give(spare);
  return { buffers, spare };
}

it("lends a buffer to one response at a time", () => {
  const { buffers, spare } = withSpare();
  buffers.resize(MB);
  expect([buffers.take(MB / 2) === spare, buffers.take(MB / 2) === spare]).toEqual([true, false]);
});

it("has no buffer for a small response, or for one far above the limit", () => {
  const { buffers } = withSpare();
  expect([buffers.take(1000), buffers.take(2 * MB)]).toEqual([undefined, undefined]);
});

it("releases its buffers when it is idle, and when the limit changes", () => {
  const idle = withSpare();
  nowMs += 60_000;
  idle.buffers.resize(MB);
  expect(idle.buffers.take(MB) === idle.spare).toBe(false);

  const { buffers, spare } = withSpare();
  buffers.resize(MB / 2);
  buffers.give(spare);
  expect(buffers.take(MB / 2)!.length).toBeLessThan(MB);
});
