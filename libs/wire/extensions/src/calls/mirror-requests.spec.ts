import { readMirrorRequest } from "./mirror-requests";

const create = { action: "create", name: "old", source: { bootstrap: ["a:1"], properties: { key: "secret" } } };

it("accepts a complete request", () => {
  const request = { ...create, options: { topics: ["a*"], schemaTopic: null, bytesPerSecondMax: 5 } };
  expect(readMirrorRequest(request)).toBe(request);
});

it.each([
  [null, /none of the actions/],
  [{ action: "toString" }, /none of the actions/],
  [{ ...create, name: "a b" }, /name that must be 1 to 100 letters/],
  [{ ...create, source: { bootstrap: [] } }, /must have an address/],
  [
    { ...create, source: { bootstrap: ["a:1"], properties: { key: ["secret"] } } },
    /^(?!.*secret).*object with strings/,
  ],
  [{ ...create, options: { rate: 1 } }, /field rate, which this release does not know/],
  [{ ...create, options: { topics: ["ü".repeat(2_000)] } }, /more than 4000 bytes/],
  [{ action: "promote", name: "old", quietMs: -1 }, /integer from 0/],
])("explains %j", (request, message) => {
  expect(readMirrorRequest(request)).toMatch(message);
});
