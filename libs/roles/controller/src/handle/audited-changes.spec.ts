import { apis } from "@moldau/protocol";
import { describers } from "./audited-changes";
import { servedApis } from "./controller-apis";

it("the audit log has every API of the controller, except those that only read", () => {
  const unaudited = [...servedApis.keys()].filter((key) => !describers.has(key)).map((key) => apis.get(key)!.name);
  expect(unaudited).toEqual(["ListPartitionReassignments", "DescribeQuorum"]);
});
