import { randomBytes } from "node:crypto";
import { isIP } from "node:net";
import { entriesOf, splitAddress } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { createAuthority, issueCertificate } from "@moldau/tls";
import type { TestClientOptions, TestClusterOptions } from "./api";
import { EXTERNAL_LISTENER } from "./external-listener";

const SUPERUSER = "admin";
const SCRAM_MECHANISMS = ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

/** What the options `tls` and `sasl` mean for the nodes and for clients. */
export interface Security {
  readonly listener: string | undefined;
  readonly settings: readonly (readonly [key: string, value: string])[];
  readonly client: Omit<TestClientOptions, "bootstrap">;
  readonly passwords: ReadonlyMap<string, string>;
}

export async function planSecurity(options: TestClusterOptions): Promise<Security> {
  const { tls, sasl, externalListener, externalAddresses = [] } = options;
  if (!tls && !sasl) return { listener: undefined, settings: [], client: {}, passwords: new Map() };
  const listener = !sasl ? "SSL" : tls ? "SASL_SSL" : "SASL_PLAINTEXT";
  const listeners = externalListener === undefined ? [listener] : [listener, EXTERNAL_LISTENER];
  const external = [externalListener ?? [], externalAddresses].flat().map((address) => splitAddress(address).host);
  const hosts = [...new Set(["localhost", "127.0.0.1", ...external])];
  const parts = [tls ? await planTls(hosts) : undefined, sasl ? planSasl(listeners, sasl) : undefined] as const;
  return {
    listener,
    settings: parts.flatMap((part) => part?.settings ?? []),
    client: { ...(parts[0] && { tls: parts[0].tls }), ...(parts[1] && { sasl: parts[1].sasl }) },
    passwords: parts[1]?.passwords ?? new Map(),
  };
}

async function planTls(hosts: readonly string[]) {
  const authority = await createAuthority("Moldau test CA");
  const [server, client] = await Promise.all([
    issueCertificate(authority, {
      subject: "CN=localhost",
      dnsNames: hosts.filter((host) => isIP(host) === 0),
      addresses: hosts.filter((host) => isIP(host) !== 0),
    }),
    issueCertificate(authority, { subject: `CN=${SUPERUSER}` }),
  ]);
  const settings: Security["settings"] = [
    ["ssl.keystore.type", "PEM"],
    ["ssl.keystore.key", server.key],
    ["ssl.keystore.certificate.chain", server.certificate],
    ["ssl.truststore.type", "PEM"],
    ["ssl.truststore.certificates", authority.certificate],
    ["super.users", `User:CN=${SUPERUSER}`],
  ];
  return { settings, tls: { ca: authority.certificate, cert: client.certificate, key: client.key } };
}

function planSasl(listeners: readonly string[], option: NonNullable<TestClusterOptions["sasl"]>) {
  const users = typeof option === "object" ? entriesOf(option.users) : [];
  const passwords = new Map([[SUPERUSER, randomBytes(18).toString("base64url")], ...users]);
  const quoted = (text: string): string => `"${text.replace(/["\\]/g, "\\$&")}"`;
  const accounts = [...passwords].map(([name, password]) => `${quoted(`user_${name}`)}=${quoted(password)}`);
  const settings: Security["settings"] = [
    ["sasl.enabled.mechanisms", ["PLAIN", ...SCRAM_MECHANISMS].join()],
    ...listeners.map((listener): [string, string] => [
      `listener.name.${listener.toLowerCase()}.plain.sasl.jaas.config`,
      `org.apache.kafka.common.security.plain.PlainLoginModule required ${accounts.join(" ")};`,
    ]),
    ["super.users", `User:${SUPERUSER}`],
  ];
  const sasl = { mechanism: "PLAIN", username: SUPERUSER, password: passwords.get(SUPERUSER)! } as const;
  return { settings, passwords, sasl };
}

/** SCRAM credentials are stored in the metadata, so they can be created only in a running cluster. */
export async function createScramUsers(admin: Admin, { passwords }: Security): Promise<void> {
  // A request may change only one mechanism of a user (KIP-554).
  for (const mechanism of SCRAM_MECHANISMS) {
    const changes = [...passwords].map(([user, password]) => ({ user, mechanism, password }));
    const failed = (await admin.alterUserScramCredentials(changes)).find(({ error }) => error !== null);
    if (failed) throw new Error(`cannot create the user ${failed.user}: ${failed.error?.message}`);
  }
}
