import { type JobHistory, QueueModel } from "./queue-model";
import { drawQueuePlan } from "./queue-plan";

const letter = { partition: 0, offset: 1, id: 1, error: "error of job 1" };
let violations: string[];
let model: QueueModel;

function send(id: number, script: "succeed" | "reject"): JobHistory {
  const history = model.onSending({ id, script, times: 0, durationMs: 0, delayMs: 0, key: null, isLarge: false });
  return Object.assign(history, { place: { partition: 0, offset: id } });
}

function run(history: JobHistory): void {
  model.onStarted(history, 1);
  model.onEnded(history, history.job.script === "reject" ? "rejected" : "succeeded", 1);
}

beforeEach(() => {
  jest.useFakeTimers().advanceTimersByTime(1);
  violations = [];
  model = new QueueModel(drawQueuePlan(2), (invariant) => violations.push(invariant));
  run(send(0, "succeed"));
  run(send(1, "reject"));
});
afterEach(() => void jest.useRealTimers());

it.each([
  ["right", [letter], []],
  ["missing", [], ["queue-lost-job"]],
  ["invented", [letter, { ...letter, offset: 7 }], ["queue-dead-letter"]],
  ["altered", [{ ...letter, id: 0 }], ["queue-dead-letter"]],
  ["repeated", [letter, letter], ["queue-dead-letter"]],
])("judges a dead letter that is %s", (_, letters, expected) => {
  model.checkEnds(letters, 0);
  expect(violations).toEqual(expected);
});

it("rejects a missing, an invented and an altered job", () => {
  send(2, "succeed");
  model.checkEnds([letter], 0);
  model.historyOf(9, { partition: 0, offset: 9 });
  model.historyOf(0, { partition: 0, offset: 1 });
  expect(violations).toEqual(["queue-lost-job", "queue-invented-job", "queue-invented-job"]);
});

it("lets a fault repeat a job once, and only if its outcome may not have been stored", () => {
  jest.advanceTimersByTime(5_000);
  const recent = send(2, "succeed");
  run(recent);
  model.excuseRepeats(0);
  jest.advanceTimersByTime(1);
  run(recent);
  expect(violations).toEqual([]);
  run(recent);
  run(model.jobs.get(0)!);
  expect(violations).toEqual(["queue-repeated-job", "queue-repeated-job"]);
});

it("rejects a warning or a reported loss without a cause", () => {
  model.onWarning("a lock was lost");
  model.checkEnds([letter], 1);
  expect(violations).toEqual(["queue-false-alarm", "queue-false-alarm"]);
});

it("rejects a cancelled job that runs, even after a later fault, and a wrong list", () => {
  const [cancelled] = [send(2, "succeed"), send(3, "succeed")];
  model.onChanging(cancelled, "cancel")("done");
  model.onListing()([3]);
  expect(violations).toEqual([]);
  for (const ids of [[], [2, 3], [3, 3]]) model.onListing()(ids);
  model.excuseRepeats(1_000);
  run(cancelled);
  expect(violations).toEqual(["queue-job-list", "queue-job-list", "queue-job-list", "queue-repeated-job"]);
});

it.each([
  ["right", [1, 2, 3], 0],
  ["missing", [1, 3], 1],
  ["missing at the start", [2, 3], 1],
  ["missing at the end", [1, 2], 1],
  ["repeated", [1, 2, 2, 3], 1],
  ["altered", [1, 2.5, 3], 1],
  ["invented", [1, 2, 3, 4], 1],
])("judges occurrences that are %s", (_, seconds, count) => {
  model.checkSchedule(
    seconds.map((second) => ({ timeMs: 1_000 * second, sentMs: 3_500 })),
    { fromMs: 500, untilMs: 3_500 },
  );
  expect(violations).toHaveLength(count);
});
