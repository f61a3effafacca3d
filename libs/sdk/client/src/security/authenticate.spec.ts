import { KafkaError } from "@moldau/base";
import { authenticate, type Exchange, saslHandshake } from "./authenticate";

async function errorOf(mechanism: "PLAIN" | "SCRAM-SHA-512", password: string, errorMessage: string): Promise<string> {
  const rejection = { errorCode: KafkaError.SASL_AUTHENTICATION_FAILED, errorMessage };
  const ask = (call: unknown) => Promise.resolve(call === saslHandshake ? { errorCode: 0 } : rejection);
  const exchange = { address: "node:1", encrypted: true, ask } as Exchange;
  return authenticate({ mechanism, username: "ada", password }, exchange).then(String, ({ message }: Error) => message);
}

it.each([
  ["PLAIN", "authentication failed: the username or password is wrong (PLAIN)"],
  ["PLAIN", "Authentication failed: Invalid username or password"],
  ["SCRAM-SHA-512", "authentication failed: the username or password is wrong (SCRAM-SHA-512)"],
] as const)("%s: the error for %j does not depend on the password", async (mechanism, reason) => {
  const error = await errorOf(mechanism, "Zx9qqq", reason);
  expect(error).toContain(reason);
  expect(error.split(mechanism)).toHaveLength(2);
  for (const password of ["wrong", "password", "failed"])
    expect(await errorOf(mechanism, password, reason)).toBe(error);
});

it("omits the whole of an unknown reason that contains the password", async () => {
  expect(await errorOf("PLAIN", "Zx9qqq", "the account is locked")).toContain("the account is locked");
  expect(await errorOf("PLAIN", "locked", "the account is locked")).not.toMatch(/account|locked/);
});
