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

it.each([
  ["producer_byte_rate", "10 Mb/s", "bits or bytes"],
  ["consumer_byte_rate", "10mb", "bits or bytes"],
  ["producer_byte_rate", "1.000", "write 1000 or 1"],
  ["producer_byte_rate", "1.500 kB/s", "write 1500 or 1.5"],
  ["connection_creation_rate", "1.125/s", "write 1125 or 1.1250"],
])("rejects for %s the ambiguous limit %j", (key, typed, problem) => {
  expect(parseQuota({ key, typed })).toEqual({ problem: expect.stringContaining(problem) });
});

it.each([
  ["producer_byte_rate", "1.5 MB/s", 1_500_000],
  ["producer_byte_rate", "10 bytes/s", 10],
  ["request_percentage", "0.125 %", 0.125],
  ["request_percentage", printQuota({ key: "request_percentage", value: 1.125 }), 1.125],
])("accepts for %s the limit %j", (key, typed, value) => {
  expect(parseQuota({ key, typed })).toEqual({ value });
});
