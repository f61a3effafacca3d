import { setImmediate as nextTurn } from "node:timers/promises";
import { CoordinatorDefinition, KafkaCall } from "@moldau/contracts";
import { type Method, methodsOf } from "../method";
import { PipePair } from "../testing/pipe-pair";
import { context } from "../testing/services";
import { TURN_BYTES, TurnAllowance } from "./turn-allowance";

const [handle] = methodsOf(CoordinatorDefinition) as [Method];
const ids = [...Array(12).keys()];

let now: jest.SpyInstance<number, []>;
beforeEach(() => void (now = jest.spyOn(performance, "now").mockReturnValue(0)));
afterEach(() => now.mockRestore());

/** Delivers 12 requests at once, which must start in order. Returns, for each, how many replies had been sent when it started. */
async function repliesBefore(bytes: number, { givesUp = false } = {}): Promise<number[]> {
  const started: { id: number; replies: number }[] = [];
  const pair: PipePair = new PipePair([handle], {
    [handle.key]: (request) => {
      started.push({ id: (request as KafkaCall).apiKey, replies: pair.back.frames.length });
      return Promise.resolve({ body: new Uint8Array(1) });
    },
  });
  const giveUp = new AbortController();
  const call = (id: number, length: number): void => {
    const request = { ...KafkaCall.decode(new Uint8Array()), apiKey: id, body: new Uint8Array(length) };
    pair.caller.call(handle, request, context({ deadlineMs: 0, signal: giveUp.signal })).catch(() => undefined);
  };
  call(0, 1);
  await pair.settle();
  started.length = 0;
  for (const id of ids) call(id, bytes);
  if (givesUp) giveUp.abort();
  pair.there.flush();
  for (let turn = 0; turn < ids.length; turn++) await nextTurn();
  expect(started.map(({ id }) => id)).toEqual(ids);
  return started.map(({ replies }) => replies);
}

describe("requests that arrive together", () => {
  it("start in order, the later ones after the first replies, if they are large", async () => {
    expect(await repliesBefore(TURN_BYTES / 4)).toEqual([0, 0, 0, 0, 4, 4, 4, 4, 8, 8, 8, 8]);
  });

  it("catch up after a pause that other work has made long", async () => {
    now.mockImplementation(() => 10 * now.mock.calls.length);
    expect(await repliesBefore(TURN_BYTES / 4)).toEqual([0, 0, 0, 0, 4, 4, 4, 4, 4, 4, 4, 4]);
  });

  it("start at once if they are small", async () => {
    expect(await repliesBefore(1000)).toEqual(Array(12).fill(0));
  });

  it("all run if their caller gives up meanwhile, as a producer with acks=0 does", async () => {
    expect(await repliesBefore(TURN_BYTES / 4, { givesUp: true })).toHaveLength(12);
  });
});

it("is renewed only in the next turn, when HTTP/2 has written the replies", async () => {
  const allowance = new TurnAllowance(() => undefined);
  allowance.use(TURN_BYTES);
  await nextTurn();
  expect(allowance.isUsedUp).toBe(true);
  await nextTurn();
  expect(allowance.isUsedUp).toBe(false);
});

it("is not used up by any number of small requests", () => {
  const allowance = new TurnAllowance(() => undefined);
  for (let bytes = 0; bytes < 2 * TURN_BYTES; bytes += 1000) allowance.use(1000);
  expect(allowance.isUsedUp).toBe(false);
});
