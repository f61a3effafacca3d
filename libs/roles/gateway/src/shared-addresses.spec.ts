import { ApiKey } from "@moldau/protocol";
import { advertise } from "./advertise";
import { substitutesFor } from "./shared-addresses";

const kafkajs = { apiKey: ApiKey.Metadata, version: 6, client: { port: 1 } };
const named = { ...kafkajs, client: { port: 1, softwareName: "librdkafka" } };

/** Brokers 1 to 3 share an address, and broker 4 has its own. */
function endpointsWith(fencedIds: readonly number[]) {
  const nodes = [1, 2, 3, 4].map((nodeId) => ({
    nodeId,
    roles: ["broker"],
    fenced: fencedIds.includes(nodeId),
    inControlledShutdown: false,
    rack: null,
    endpoints: new Map([["L", { host: "a", port: nodeId === 4 ? 9096 : 9092 }]]),
  }));
  return advertise(nodes, { kind: "self", listener: "L" });
}

it.each([
  { rule: "the first broker of an address stands for the others", expected: { 2: 1, 3: 1 } },
  { rule: "a stopped broker remains the substitute", fenced: [1], expected: { 2: 1, 3: 1 } },
  { rule: "a replaced broker is no substitute", fenced: [1, 2], isSelf: true, expected: {} },
  { rule: "a client with a name sees all brokers", call: named, expected: {} },
  { rule: "a client with another version sees all brokers", call: { ...kafkajs, version: 7 }, expected: {} },
])("$rule", ({ call = kafkajs, fenced = [], isSelf = false, expected }) => {
  const substitutes = substitutesFor(call, endpointsWith(fenced), { kind: isSelf ? "self" : "ports" });
  expect(Object.fromEntries(Array.from(substitutes, ([id, { nodeId }]) => [id, nodeId]))).toEqual(expected);
});
