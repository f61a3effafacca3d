import { parseQuota, printQuota, quotaKinds } from "./quotas";

it.each([
  ["producer_byte_rate", "20 %"],
  ["producer_byte_rate", ""],
  ["producer_byte_rate", "0x10"],
  ["request_percentage", "20/s"],
  ["request_percentage", "5 MB/s"],
  ["connection_creation_rate", "20%"],
])("rejects for %s the limit %j", (key, typed) => {
  expect(parseQuota({ key, typed })).toEqual({ problem: expect.stringContaining(quotaKinds[key]!.example) });
});

it.each(Object.keys(quotaKinds))("accepts for %s a plain number, and whatever it displays", (key) => {
  for (const value of [1, 20, 1_001, 250_000, 2 ** 30])
    for (const typed of [` ${value} `, printQuota({ key, value })])
      expect(parseQuota({ key, typed })).toEqual({ value });
});
