import type { Failure } from "../messages";
import { mustStayFailed } from "./restart-policy";

const tooLarge: Failure = { message: "It has 2000 bytes.", record: { topic: "t", excerpt: "" }, repeatsRecords: true };

it("ends the restarts when the same record fails again, although its size varies with its metadata", () => {
  expect(mustStayFailed(tooLarge, undefined)).toBe(false);
  expect(mustStayFailed(tooLarge, { message: "The connection was lost." })).toBe(false);
  expect(mustStayFailed({ ...tooLarge, message: "It has 2001 bytes." }, tooLarge)).toBe(true);
});

it.each<Failure>([
  { ...tooLarge, repeatsRecords: false },
  { message: "The connection was lost.", repeatsRecords: true },
])("keeps restarting after $message", (failure) => {
  expect(mustStayFailed(failure, failure)).toBe(false);
});
