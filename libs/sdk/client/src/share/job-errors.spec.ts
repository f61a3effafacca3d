import { failureText, isRetryLater, RetryLaterError } from "./job-errors";

it("names the causes of an error without a message", () => {
  const error = new AggregateError([new Error("connect ECONNREFUSED")]);
  expect(failureText(error)).toBe("AggregateError; caused by Error: connect ECONNREFUSED");
});

it("postpones a job only for an error that has a delay", () => {
  const foreign = Object.assign(new Error("busy"), { name: "RetryLaterError" });
  expect([new RetryLaterError(0.5), foreign, undefined].map(isRetryLater)).toEqual([true, false, false]);
});
