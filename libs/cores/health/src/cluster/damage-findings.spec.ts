import { readLostOffsets } from "@moldau/extensions";
import { damageFindings } from "./damage-findings";

function findingsOf(...states: string[]) {
  const replicas = states.map((state, partition) => {
    return { topic: "orders", partition, bytes: 1, offsetLag: 0, isFuture: false, damage: { state, from: 5, to: 9 } };
  });
  return damageFindings([
    { brokerId: 1, dirs: [{ path: "/data", error: null, totalBytes: 9, usableBytes: 8, replicas }] },
  ]);
}

it("prints a value that accepts exactly the damaged offsets", () => {
  const value = /moldau\.accept\.lost\.offsets=(.*)`/.exec(findingsOf("lost")[0]!.message)![1]!;
  expect(readLostOffsets(value)).toEqual([{ partition: 0, from: 5, to: 9 }]);
});

it("shows unavailable records before any number of running repairs", () => {
  const findings = findingsOf(...Array<string>(50).fill("repairing"), "waiting");
  expect(findings.slice(0, 2).map(({ level }) => level)).toEqual(["unhealthy", "degraded"]);
  expect(findings.at(-1)!.message).toBe("51 replicas are damaged in all");
});
