import {
  readConsumerProtocolSubscription,
  Reader,
  writeConsumerProtocolAssignment,
  writeConsumerProtocolSubscription,
  Writer,
} from "@moldau/protocol";
import * as fc from "fast-check";
import { mapAssignment, mapSubscription, toFullName, toLocalName } from "./consumer-protocol";
import { TenantNames } from "./tenant-names";

const names = new TenantNames("shop.");
const [add, remove] = [toFullName(names), toLocalName(names)];
const userData = Buffer.from("orders");
const owned = (topics: string[]) => topics.map((topic) => ({ topic, partitions: [0, 2] }));

function subscription(topics: string[], version = 3): Buffer {
  const writer = new Writer();
  writer.int16(version);
  writeConsumerProtocolSubscription(writer, { topics, userData, ownedPartitions: owned(topics), rackId: "a" }, version);
  return Buffer.from(writer.toBytes());
}

function assignment(topics: string[]): Buffer {
  const writer = new Writer();
  writer.int16(3);
  writeConsumerProtocolAssignment(writer, { assignedPartitions: owned(topics), userData }, 3);
  return Buffer.from(writer.toBytes());
}

it.each([0, 1, 2, 3])("gives the topics of a subscription in version %i the prefix", (version) => {
  expect(mapSubscription(subscription(["a", "b"], version), add)).toEqual(subscription(["shop.a", "shop.b"], version));
});

it("omits the topics of others", () => {
  expect(mapAssignment(assignment(["bank.a", "shop.b"]), remove)).toEqual(assignment(["b"]));
  const bytes = mapSubscription(subscription(["shop.a", "b"]), remove);
  expect(readConsumerProtocolSubscription(new Reader(bytes, 2), 3)).toMatchObject({
    topics: ["a"],
    ownedPartitions: owned(["a"]),
  });
});

it("returns any bytes unchanged to the members, including cut and damaged ones", async () => {
  const damaged = fc
    .tuple(fc.constantFrom(subscription(["a", ""]), assignment(["a", "b"])), fc.nat(80), fc.nat(255), fc.nat(90))
    .map(([valid, at, byte, length]) =>
      Buffer.from(valid.map((each, i) => (i === at ? byte : each)).subarray(0, length)),
    );
  await fc.assert(
    fc.property(damaged, fc.constantFrom(mapSubscription, mapAssignment), (bytes, map) =>
      bytes.equals(map(map(bytes, add), remove)),
    ),
    { numRuns: 3_000 },
  );
});
