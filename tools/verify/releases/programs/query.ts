// Reports with `moldau query`, on times as Go, Java and JavaScript write them.
import { select } from "./sql";
import { moldau, type Observations, prepare } from "./user";

const SALES = [
  { go: "2026-03-02T00:30:00.123456789+01:00", java: "2026-03-02T00:30+01:00", js: "2026-03-01T23:30:00.123Z", n: 1 },
  { go: "2026-03-02T10:00:00.987654321+01:00", java: "2026-03-02T10:00+01:00", js: "2026-03-02T09:00:00.987Z", n: 2.5 },
];

const REPORTS = {
  "a report on a timestamp": "SELECT js::DATE AS day, typeof(js), sum(n) FROM receipts GROUP BY ALL ORDER BY 1",
  "[queryTimes] a text function on a time": "SELECT substr(go, 1, 10) AS day FROM receipts",
  "[queryTimes] the day of a time": "SELECT go::DATE AS day, typeof(java) FROM receipts ORDER BY _offset",
};

export async function observeQueries(): Promise<Observations> {
  await prepare("topic create receipts --partitions 1");
  await prepare("produce receipts", SALES.map((sale) => `${JSON.stringify(sale)}\n`).join(""));
  const seen: Observations = {};
  for (const [name, sql] of Object.entries(REPORTS)) seen[name] = await moldau(["query", sql, "--output", "json"]);
  seen["[inferredTimes] the sales of a local day"] = await select("SELECT n FROM `receipts` WHERE go >= '2026-03-02'");
  return seen;
}
