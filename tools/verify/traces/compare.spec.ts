import { faultsOf, type Seen, type Written } from "./compare";

const receipts = [
  { clientId: "c", groupId: "billing", isIdentifiable: true },
  { clientId: "c", groupId: undefined, isIdentifiable: false },
];
const record: Written = { traceId: "t", isSampled: true, partition: 0, offset: 7, receipts };
const span = (name: string, group?: string, further: Seen["attributes"] = {}): Seen => ({
  traceId: "t",
  name,
  attributes: {
    "messaging.destination.name": "orders",
    "messaging.destination.partition.id": "0",
    "messaging.kafka.offset": "7",
    "messaging.client.id": "c",
    "messaging.consumer.group.name": group,
    ...further,
  },
});
const before = [span("write"), span("wait in orders", "billing"), span("wait in orders")];
const [named, unnamed] = [span("deliver", "billing"), span("deliver")];

it.each([
  [[], [...before, named, unnamed]],
  [["missing append"], [named, unnamed]],
  [["missing delivery"], [...before, named]],
  [["missing group"], [...before, unnamed, unnamed]],
  [["invented"], [...before, named, unnamed, unnamed]],
  [["invented"], [...before, named, unnamed, span("deliver", undefined, { "messaging.client.id": "console" })]],
  [["wrong group"], [...before, named, named]],
  [["wrong group"], [...before, named, span("deliver", "shipping")]],
  [["wrong record"], [...before, named, span("deliver", undefined, { "messaging.kafka.offset": "8" })]],
  [["wrong record"], [...before, named, unnamed, span("write")]],
  [["guess"], [...before, named, span("deliver", undefined, { "moldau.possible_groups": "[]" })]],
])("finds %j", (kinds, spans) => {
  expect(faultsOf("orders", [record], spans).map(({ kind }) => kind)).toEqual(kinds);
});

it("rejects a span of a record that is not sampled", () => {
  expect(faultsOf("orders", [{ ...record, isSampled: false }], [named])).toMatchObject([{ kind: "invented" }]);
});
