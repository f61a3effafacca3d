import { X509Certificate } from "node:crypto";
import type { Secret } from "../core/objects";
import type { SecretApi } from "../kubernetes/secrets";
import { renewCertificates } from "./certificates";

const YEAR_MS = 365 * 86_400_000;

function setUp() {
  const secrets = new Map<string, Secret>();
  const certificates = { a: { dnsNames: ["a.example"] }, b: { ipAddresses: ["192.0.2.1"] } };
  /** Ends the pass after its first write, and returns whether there was one. */
  async function step(): Promise<boolean> {
    let hasWritten = false;
    const api = {
      get: async ({ metadata }: Secret) => secrets.get(metadata.name),
      async save(secret: Secret) {
        secrets.set(secret.metadata.name, secret);
        hasWritten = true;
        throw new Error("killed");
      },
    } as unknown as SecretApi;
    await renewCertificates(api, { name: "r", namespace: "n", certificates }, async () => {}).catch(
      (error: unknown) => {
        if (!hasWritten) throw error;
      },
    );
    return hasWritten;
  }
  const read = (name: string, file: string) => new X509Certificate(atob(secrets.get(name)!.data![file]!));
  return { secrets, certificates, step, read };
}

afterEach(() => jest.restoreAllMocks());

it("keeps all certificates trusted after each write of a renewal", async () => {
  const { step, read } = setUp();
  while (await step());
  jest.spyOn(Date, "now").mockReturnValue(Date.now() + 9 * YEAR_MS);
  let writes = 0;
  for (; await step(); writes++) {
    for (const [own, peer] of ["ab", "ba"]) {
      const [certificate, trusted] = [read(own!, "tls.crt"), read(peer!, "ca.crt")];
      expect(certificate.checkIssued(trusted) && certificate.verify(trusted.publicKey)).toBe(true);
    }
  }
  expect(writes).toBe(3);
  expect(Date.parse(read("b", "ca.crt").validTo)).toBeGreaterThan(Date.now() + 9 * YEAR_MS);
});

it("adds new names, and never replaces a missing CA", async () => {
  const { secrets, certificates, step, read } = setUp();
  while (await step());
  certificates.a.dnsNames = ["new.example"];
  await step();
  expect(read("a", "tls.crt").subjectAltName).toBe("DNS:new.example, DNS:a.example");
  secrets.delete("r-ca");
  await expect(step()).rejects.toThrow("nothing is renewed");
});
