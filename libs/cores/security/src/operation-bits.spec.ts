import { AclResourceType, operationBits, operationsOf } from "./index";

// What Apache Kafka answers to a client with all permissions.
it.each([
  ["topic", AclResourceType.TOPIC, 3576],
  ["group", AclResourceType.GROUP, 3400],
  ["cluster", AclResourceType.CLUSTER, 8096],
])("a %s's operations have the bits of Apache Kafka", (_name, type, bits) => {
  expect(operationBits(operationsOf.get(type)!)).toBe(bits);
});
