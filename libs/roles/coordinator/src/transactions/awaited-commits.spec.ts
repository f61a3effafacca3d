import { KafkaError } from "@moldau/base";
import { AwaitedCommits } from "./awaited-commits";

const success = { reply: { errorCode: KafkaError.NONE } };
const repeat = { refused: KafkaError.CONCURRENT_TRANSACTIONS };

function commitOne() {
  const commits = new AwaitedCommits();
  let finish!: (isWritten: boolean) => void;
  void commits.track("t", new Promise((resolve) => (finish = resolve)), { leaderId: 2, phases: undefined });
  return { commits, finish, response: commits.commit("t", async () => success) };
}

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

it("has the producer repeat a commit whose markers are late", async () => {
  const { response } = commitOne();
  await jest.runAllTimersAsync();
  expect(await response).toEqual(repeat);
});

it("does not acknowledge a commit whose shard has moved", async () => {
  const { response, finish } = commitOne();
  finish(false);
  expect(await response).toEqual(repeat);
});

it("finishes running commits at a stop, and decides no further one", async () => {
  const { commits, response, finish } = commitOne();
  const [onDrained, decide] = [jest.fn(), jest.fn()];
  void commits.drain(2_000).then(onDrained);
  expect(await commits.commit("u", decide)).toEqual({ refused: KafkaError.COORDINATOR_NOT_AVAILABLE });
  await jest.advanceTimersByTimeAsync(1_000);
  expect([onDrained.mock.calls, decide.mock.calls]).toEqual([[], []]);
  finish(true);
  await jest.advanceTimersByTimeAsync(0);
  expect(await response).toEqual(success);
  expect(onDrained).toHaveBeenCalled();
});
