import { DynamicConfig, loadConfig } from "@moldau/config";
import { ApiKey, type Writer } from "@moldau/protocol";
import { RequestBudgets } from "./request-budgets";
import { image, startGateway } from "../testing/one-gateway";

/** A body that begins with an array of empty strings. */
const emptyStrings = (count: number) => (writer: Writer) => {
  writer.compactLength(count);
  writer.raw(Buffer.alloc(count + 2, 1).fill(0, count));
};

const gatewayWith = (overrides: ReadonlyMap<string, string> = new Map()) =>
  startGateway({}, undefined, undefined, image(), { overrides });

it("a request with too many elements ends its connection, and the reason names the key that allows more", async () => {
  await expect(gatewayWith()(ApiKey.DescribeGroups, 5, emptyStrings(100_001))).rejects.toThrow(
    "request rejected: DescribeGroupsRequest: 100001 elements, at most 100000 may be in one message; " +
      "moldau.request.max.elements=DescribeGroups:NUMBER allows more",
  );
  const configured = gatewayWith(new Map([["moldau.request.max.elements", "describegroups:3,Fetch:7"]]));
  await expect(configured(ApiKey.DescribeGroups, 5, emptyStrings(4))).rejects.toThrow("at most 3");
  await expect(configured(ApiKey.DescribeGroups, 5, emptyStrings(3))).resolves.toBeDefined();
});

it("a request that takes too much memory ends its connection", async () => {
  const narrow = gatewayWith(new Map([["moldau.request.max.memory.bytes", "1048576"]]));
  await expect(narrow(ApiKey.DescribeGroups, 5, emptyStrings(90_000))).rejects.toThrow(
    /would take \d+ bytes of memory, at most 1048576 .*moldau\.request\.max\.memory\.bytes allows more/,
  );
});

it("the APIs before authentication have the smallest budgets", () => {
  const budgets = new RequestBudgets(new DynamicConfig(loadConfig()));
  const before = [ApiKey.ApiVersions, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate];
  expect(before.map((key) => budgets.of(key).elements)).toEqual([100, 100, 100]);
  expect(budgets.of(ApiKey.DescribeGroups).elements).toBe(100_000);
  expect(budgets.of(ApiKey.Fetch).elements).toBe(1_000_000);
});

it("follows a change at run time", () => {
  const config = new DynamicConfig(loadConfig());
  const budgets = new RequestBudgets(config);
  config.update({ own: new Map(), clusterDefault: new Map([["moldau.request.max.elements", "Fetch:5"]]) });
  expect(budgets.of(ApiKey.Fetch).elements).toBe(5);
});
