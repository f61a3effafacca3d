import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createAuthority, issueCertificate } from "@moldau/tls";

/** Makes a certificate for the systems that speak TLS (EC P-256). Returns the files of key and chain, and of the authority. */
export async function makeCertificate(folder: string): Promise<{ keystore: string; truststore: string }> {
  const authority = await createAuthority("Benchmark");
  const request = { subject: "localhost", dnsNames: ["localhost"], addresses: ["127.0.0.1"] };
  const { key, certificate } = await issueCertificate(authority, request);
  mkdirSync(folder, { recursive: true });
  const files = { keystore: join(folder, "server.pem"), truststore: join(folder, "authority.pem") };
  writeFileSync(files.keystore, key + certificate, { mode: 0o600 });
  writeFileSync(files.truststore, authority.certificate);
  return files;
}
