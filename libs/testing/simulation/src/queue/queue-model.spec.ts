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
