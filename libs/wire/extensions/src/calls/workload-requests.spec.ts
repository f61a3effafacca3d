import { isWorkloadQuery } from "./workload-requests";

test.each([["text"], [1], [null], [[1, null]]])("accepts %j in a field of a later release", (later) => {
  expect(isWorkloadQuery({ action: "describe", later })).toBe(true);
});

test.each([[{}], [[[1]]], [[{}]]])("rejects the nested value %j in a field of a later release", (later) => {
  expect(isWorkloadQuery({ action: "describe", later })).toBe(false);
});
