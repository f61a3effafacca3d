import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get, type RequestOptions } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { until } from "@moldau/e2e-support";
import { createAuthority, issueCertificate, tlsSettingsOf } from "@moldau/tls";
import { listen } from "./listen";

it("requires a client's certificate if told to, explains plain HTTP, and uses a renewed certificate", async () => {
  const authority = await createAuthority("CN=spec");
  const issue = (name: string) => issueCertificate(authority, { subject: `CN=${name}`, addresses: ["127.0.0.1"] });
  const [first, second] = [await issue("first"), await issue("second")];
  const folder = mkdtempSync(join(tmpdir(), "moldau-https-"));
  const file = join(folder, "keystore.pem");
  writeFileSync(file, first.key + first.certificate);
  const keys: Record<string, string> = {
    "ssl.keystore.location": file,
    "ssl.truststore.certificates": authority.certificate,
    "ssl.client.auth": "required",
  };
  const tls = tlsSettingsOf((key) => keys[key]);
  const listener = await listen({ host: "127.0.0.1", port: 0, tls, handle: (_, response) => response.end() });
  const serverName = (own: RequestOptions = { key: first.key, cert: first.certificate }) =>
    new Promise((resolve, reject) => {
      get(listener.url, { ca: authority.certificate, agent: false, ...own }, (answer) =>
        resolve((answer.resume().socket as TLSSocket).getPeerCertificate().subject.CN),
      ).on("error", reject);
    });
  try {
    await expect(serverName({})).rejects.toThrow();
    expect(await serverName()).toBe("first");
    const plain = await fetch(listener.url.replace("https", "http"), { method: "POST", body: Buffer.alloc(1 << 20) });
    expect([plain.status, await plain.text()]).toEqual([400, expect.stringContaining("uses TLS: write https://")]);
    writeFileSync(file, second.key + second.certificate);
    await until(async () => (await serverName()) === "second");
  } finally {
    await listener.close();
    rmSync(folder, { recursive: true });
  }
});
