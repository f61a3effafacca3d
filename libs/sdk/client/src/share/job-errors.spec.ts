import { failureText, isRejectedJob, isRetryLater, RejectedJobError, RetryLaterError } from "./job-errors";

it("names the causes of an error without a message", () => {
  const error = new AggregateError([new Error("connect ECONNREFUSED")]);
  expect(failureText(error)).toBe("AggregateError; caused by Error: connect ECONNREFUSED");
});

it("postpones a job only for an error that has a delay", () => {
  const foreign = Object.assign(new Error("busy"), { name: "RetryLaterError" });
  expect([new RetryLaterError(0.5), foreign, undefined].map(isRetryLater)).toEqual([true, false, false]);
});

it("recognizes subclasses that have names of their own", () => {
  class RateLimited extends RetryLaterError {}
  class Invalid extends RejectedJobError {}
  const errors = [new RateLimited(5), new Invalid()].map((error) => Object.assign(error, { name: "Own" }));
  expect([errors.map(isRetryLater), errors.map(isRejectedJob)]).toEqual([
    [true, false],
    [false, true],
  ]);
});
