import type { Dialer } from "../connections/dialer";
import { TICK_MS } from "../connections/liveness";
import { LaneOpener } from "./lane-opener";
import { newTicket } from "./preface";

afterEach(() => jest.restoreAllMocks());

/** The pauses between attempts to open a lane, each of which fails after the given time. */
async function pausesMsAfter(failuresMs: readonly number[], random: number): Promise<number[]> {
  jest.spyOn(Math, "random").mockReturnValue(random);
  let fail: ((error: Error) => void) | undefined;
  let onFailure = () => {};
  const dialer = { dial: () => new Promise((_, reject) => (fail = reject)), tick() {} };
  const opener = new LaneOpener(dialer as unknown as Dialer, {}, () => onFailure());
  opener.offered(newTicket());
  opener.wanted();
  const pausesMs = [];
  for (const failureMs of failuresMs) {
    for (let ms = 0; ms < failureMs; ms += TICK_MS) opener.tick(false);
    await new Promise<void>((resolve) => {
      onFailure = resolve;
      fail!(new Error("connection refused"));
    });
    let pauseMs = 0;
    for (fail = undefined; fail === undefined && pauseMs < 600_000; pauseMs += TICK_MS) {
      opener.tick(false);
      opener.wanted();
    }
    pausesMs.push(pauseMs);
  }
  return pausesMs;
}

it("doubles the pause after each failure, up to 5 minutes", async () => {
  const pausesMs = await pausesMsAfter(Array<number>(10).fill(0), 0);
  expect(pausesMs.map((ms) => ms / 1000)).toEqual([2, 4, 8, 16, 32, 64, 128, 256, 300, 300]);
});

it("resets the pause after a failure that took 5 minutes to occur", async () => {
  expect(await pausesMsAfter([0, 299_000, 300_000, 0], 0)).toEqual([2_000, 4_000, 2_000, 4_000]);
});

it("shortens the pause at random, so that callers do not retry together", async () => {
  expect(await pausesMsAfter([0, 0, 0], 0.625)).toEqual([1_750, 3_500, 7_000]);
});
