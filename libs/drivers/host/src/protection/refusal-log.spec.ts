import { refusalLog } from "./refusal-log";

it("logs each reason once a minute for an address, and never remembers more than a thousand", () => {
  const lines: string[] = [];
  let nowMs = 0;
  const refused = refusalLog({ warn: (...args: unknown[]) => void lines.push(String(args[1])) }, () => nowMs);
  refused({ by: "us", peer: "10.0.0.1:5000", reason: "a" });
  refused({ by: "us", peer: "10.0.0.1:5001", reason: "a" });
  refused({ by: "peer", peer: "10.0.0.1:5000", reason: "a" });
  refused({ by: "us", peer: "10.0.0.1:5002", reason: "b" });
  expect(lines).toEqual([
    "rejected 10.0.0.1:5000: a",
    "10.0.0.1:5000 rejected this node: a",
    "rejected 10.0.0.1:5002: b",
  ]);
  nowMs = 60_000;
  refused({ by: "us", peer: "10.0.0.1:5003", reason: "a" });
  expect(lines).toHaveLength(4);
  for (let i = 0; i < 5_000; i++) refused({ by: "us", peer: `10.0.0.1:${i}`, reason: String(i) });
  expect(lines.length).toBeLessThan(1_010);
});
