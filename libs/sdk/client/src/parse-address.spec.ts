import { createAdmin, createConsumer, createProducer } from "./index";
import { parseAddress } from "./parse-address";

const sasl = { mechanism: "PLAIN", username: "ada", password: "secret" } as const;

it.each([
  ["a:1", {}],
  ["PLAINTEXT://a:1", {}],
  ["INTERNAL://a:1", {}],
  ["ssl://a:1", { tls: true }],
  ["SASL_PLAINTEXT://a:1", { sasl }],
  ["SASL_SSL://a:1", { tls: true, sasl }],
])("takes %s", (address, security) => {
  expect(parseAddress(address, security)).toEqual({ host: "a", port: 1 });
});

it.each([
  ["SSL://a:1", {}, "SSL needs the option tls"],
  ["ssl://a:1", { tls: false }, "SSL needs the option tls"],
  ["SASL_PLAINTEXT://a:1", {}, "SASL_PLAINTEXT needs the option sasl"],
  ["SASL_SSL://a:1", { sasl }, "SASL_SSL needs the option tls"],
  ["SASL_SSL://a:1", {}, "SASL_SSL needs the options tls and sasl"],
])("no client speaks to %s with less than it names", (address, security, message) => {
  for (const create of [createAdmin, createConsumer, createProducer]) {
    expect(() => create({ bootstrap: [address], ...security })).toThrow(message);
  }
});
