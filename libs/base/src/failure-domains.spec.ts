import { FailureDomains } from "./failure-domains";

it("spreads at most one partition in each step", () => {
  const domains = new FailureDomains(["a", "a", "b"].map((rack, nodeId) => ({ nodeId, rack })));
  const assignments = Array.from({ length: 3 }, () => [0, 1]);
  const countSpread = () => assignments.filter((replicas) => replicas.includes(2)).length;

  const atPauses = Array.from(domains.spread(assignments, [0, 1, 2]), countSpread);

  expect([...atPauses, countSpread()]).toEqual([0, 1, 2, 3]);
});
