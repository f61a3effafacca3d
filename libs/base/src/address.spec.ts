import { formatAddress, splitAddress } from "./address";

it.each([
  ["kafka.example", "kafka.example:9092"],
  ["127.0.0.1", "127.0.0.1:9092"],
  ["", ":9092"],
  ["::1", "[::1]:9092"],
  ["fe80::1%eth0", "[fe80::1%eth0]:9092"],
])("the host %j is written as %s", (host, address) => {
  expect(formatAddress(host, 9092)).toBe(address);
  expect(splitAddress(address)).toEqual({ host, port: 9092 });
});

it("does not add a second pair of brackets", () => {
  expect(formatAddress("[::1]", 9092)).toBe("[::1]:9092");
});
