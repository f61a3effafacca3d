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
