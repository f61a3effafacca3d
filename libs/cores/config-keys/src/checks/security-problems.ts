import type { Config } from "../config";
import { splitList } from "../definitions/definition";
import { type ListenerSecurity, listenerSecurity } from "../listener-security";

const mechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"];
const KERBEROS = "GSSAPI";
const insteadOfKerberos =
  "GSSAPI (Kerberos) is not supported: " +
  "set sasl.enabled.mechanisms=SCRAM-SHA-512 for passwords or OAUTHBEARER for single sign-on, or use client certificates (SSL with ssl.client.auth=required)";

/** Lists the settings that the listeners' security protocols require, but that are missing or invalid. */
export function securityProblems(config: Pick<Config, "string" | "text" | "isSet" | "list">): string[] {
  const names = config.list("listeners").map((item) => item.slice(0, item.indexOf(":")).toUpperCase());
  return names
    .filter((name) => name !== "RPC")
    .flatMap((name) => problemsOf(listenerSecurity(config, name)).map((problem) => `listener ${name}: ${problem}`));
}

function problemsOf(security: ListenerSecurity): string[] {
  const problems = security.isEncrypted ? encryptionProblems(security) : [];
  if (security.hasLogins) problems.push(...loginProblems(security));
  return problems;
}

function encryptionProblems({ protocol, read }: ListenerSecurity): string[] {
  const problems: string[] = [];
  const isGiven = (key: string) => Boolean(read(key));
  if (!isGiven("ssl.keystore.location") && !isGiven("ssl.keystore.key")) {
    problems.push(
      `${protocol} needs ssl.keystore.location, or ssl.keystore.key with ssl.keystore.certificate.chain; ` +
        "moldau cert creates certificates",
    );
  }
  const clientAuth = read("ssl.client.auth") ?? "none";
  if (clientAuth !== "none" && !isGiven("ssl.truststore.location") && !isGiven("ssl.truststore.certificates")) {
    problems.push(
      `ssl.client.auth=${clientAuth} needs ssl.truststore.location or ssl.truststore.certificates, with the CAs that issue client certificates`,
    );
  }
  return problems;
}

function loginProblems({ read }: ListenerSecurity): string[] {
  const enabled = splitList(read("sasl.enabled.mechanisms") ?? "").map((name) => name.toUpperCase());
  // The listener rejects only the clients of the other mechanisms, and logs a warning.
  if (enabled.some((name) => mechanisms.includes(name))) return [];
  if (enabled.includes(KERBEROS)) return [insteadOfKerberos];
  if (enabled.length === 0) return [`SASL needs sasl.enabled.mechanisms: ${mechanisms.join(", ")}`];
  return enabled.map((name) => `sasl.enabled.mechanisms: ${name} is not supported; use ${mechanisms.join(", ")}`);
}
