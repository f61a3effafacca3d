import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createAdmin } from "@moldau/client";
import { certifyKey, distinguishedName } from "@moldau/tls";
import { eventually } from "../../../support/cluster";
import { NAMESPACE, RELEASE } from "../chart/render";
import { clientOptions } from "../kubernetes/clients";
import { CORE } from "../kubernetes/control-plane";
import type { Release } from "../kubernetes/release";
import { eventSays } from "./observe";

const DAY_MS = 86_400_000;
const PARTS = ["controller", "broker", "coordinator", "gateway", "internal", "external"].map((part) => `${part}-tls`);

function createSecret({ plane }: Release, name: string, stringData: Record<string, string>): Promise<unknown> {
  return plane.apply({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: `${RELEASE}-${name}`, namespace: NAMESPACE },
    stringData,
  });
}

export async function renew(release: Release): Promise<void> {
  const read = (file: string) => readFileSync(join(release.certs, file), "utf8");
  const authority = { certificate: read("ca.crt"), key: read("ca.key") };
  /** The same certificate, five days before it expires. */
  const aged = (pem: string) => {
    const { raw, publicKey, subjectAltName = "", ca } = new X509Certificate(pem);
    const [dnsNames, uris] = [/(?<=DNS:)[^,]+/g, /(?<=URI:)[^,]+/g].map(
      (pattern) => subjectAltName.match(pattern) ?? [],
    );
    const life = { validFromMs: Date.now() - 360 * DAY_MS, days: 365 };
    return certifyKey(authority, publicKey, {
      subject: distinguishedName(raw),
      dnsNames,
      uris,
      isAuthority: ca,
      ...life,
    });
  };
  const ca = aged(authority.certificate);
  for (const part of PARTS) {
    const stringData = { "ca.crt": ca, "tls.crt": aged(release.secret(part, "tls.crt")) };
    await release.plane.patch(`${CORE}/secrets/${RELEASE}-${part}`, { stringData });
  }
  await release.upgrade("--set", "security.certificates=operator");
  await eventSays(release, /nothing is renewed.*create secret tls/);
  assert.equal(release.plane.objects.named("Secret", `${RELEASE}-ca`), undefined);
  await createSecret(release, "ca", { "tls.crt": ca, "tls.key": authority.key });
  for (const part of PARTS) {
    const expiryMs = (file: string) => Date.parse(new X509Certificate(release.secret(part, file)).validTo);
    await eventually(() => assert(Math.min(expiryMs("tls.crt"), expiryMs("ca.crt")) > Date.now() + 300 * DAY_MS, part));
  }
}

export async function changePassword(release: Release): Promise<void> {
  const former = release.access.inside;
  const password = "the-second-password";
  const properties = release.secret("admin", "client.properties").replace(former.password, password);
  await createSecret(release, "second", { password, "client.properties": properties });
  await release.upgrade("--set", `security.adminSecret=${RELEASE}-second`);
  release.adminSecret = "second";
  await release.moldau("topic", "list");
  const admin = createAdmin(clientOptions(former));
  await assert.rejects(
    admin.listTopics().finally(() => admin.close()),
    /authentication/i,
  );
}
