import { optionsFromProperties } from "@moldau/client";
import { createAuthority } from "@moldau/tls";
import { clientSecretOf } from "./client-secret";

it("writes properties from which a client reads the exact password", async () => {
  const credential = { mechanism: "SCRAM-SHA-512", password: ' a"b\\n;é€\n' };
  const { certificate: trusted } = await createAuthority("test");
  const entries = clientSecretOf({ user: "shop", bootstrap: "kafka:9092", trusted, credential });
  expect(await optionsFromProperties(entries["client.properties"]!)).toMatchObject({
    bootstrap: ["kafka:9092"],
    sasl: { username: "shop", ...credential },
  });
});

it("replaces all credentials of a user whose type has changed", () => {
  const common = { user: "shop", bootstrap: "kafka:9092", trusted: "ca" };
  const scram = clientSecretOf({ ...common, credential: { mechanism: "SCRAM-SHA-512", password: "secret" } });
  const tls = clientSecretOf({ ...common, credential: { certificate: "certificate", key: "key" } });
  expect({ ...scram, ...tls }).toEqual(tls);
  expect({ ...tls, ...scram }).toEqual(scram);
});
