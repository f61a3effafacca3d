import type { Change } from "../planner/resource";
import { connectorDriver } from "./connectors";

const change = (type: string, name: string, fields = {}) =>
  ({
    type,
    name,
    action: "create",
    differences: [{ key: "tasks.max", to: "1" }],
    declared: { fields, at: { file: "f", line: 1 } },
  }) as unknown as Change;

it.each([
  [0, change("connector", "source", { "topic.prefix": "shop" })],
  [0, change("topic", "shop.orders")],
  [1, change("connector", "source", { "topic.prefix": "crm" })],
  [1, change("topic", "shop")],
])("warns of a topics.regex only if the plan creates no match (%#)", async (count, other) => {
  const value = { name: "topics.regex", errors: [], warnings: ["No topic matches."] };
  const [api, warn] = [{ call: () => Promise.resolve({ configs: [{ value }] }) }, jest.fn()];
  const sink = change("connector", "sink", { "topics.regex": "shop\\..+" });
  await connectorDriver(() => api as never, warn).check!(sink, [sink, other]);
  expect(warn).toHaveBeenCalledTimes(count);
});
