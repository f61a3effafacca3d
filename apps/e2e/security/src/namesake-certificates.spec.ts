import { join } from "node:path";
import { createAdmin, type TlsOptions } from "@moldau/client";
import { freePort } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Certificates with the subject of their CA and without key identifiers. OpenSSL takes them for self-signed; Java accepts them.

const pem = (name: string) => join(__dirname, "../../../../libs/drivers/tls/testdata/namesake", `${name}.pem`);
let cluster: TestCluster;
let address: string;

beforeAll(async () => {
  address = `127.0.0.1:${await freePort()}`;
  cluster = await startCluster({
    config: {
      listeners: `PLAINTEXT://127.0.0.1:0,SSL://${address}`,
      "ssl.keystore.location": pem("server"),
      "ssl.truststore.location": pem("ca"),
      "ssl.client.auth": "required",
    },
  });
});
afterAll(() => cluster.stop());

function listTopics(tls: TlsOptions, timeoutMs?: number): Promise<unknown> {
  const admin = createAdmin({ bootstrap: [address], tls: { ca: pem("ca"), cert: pem("client"), ...tls }, timeoutMs });
  return admin.listTopics().finally(() => admin.close());
}

it("client and listener trust each other by the signatures", async () => {
  await expect(listTopics({})).resolves.toEqual([]);
});

it.each([{ ca: pem("stranger") }, { serverName: "other.example" }])(
  "the client rejects the listener with %j",
  async (tls) => {
    await expect(listTopics(tls)).rejects.toThrow("cannot trust");
  },
);

it("the listener rejects a forged certificate, one for servers, and one with an unknown critical extension", async () => {
  const names = ["forged", "other-purpose", "unknown-extension"];
  const results = await Promise.allSettled(names.map((name) => listTopics({ cert: pem(name) }, 1_500)));
  expect(results.map(({ status }) => status)).toEqual(["rejected", "rejected", "rejected"]);
});
