import { entriesOf, fieldsOf } from "@moldau/base";
import type { SaslOptions, TlsOptions } from "../api";
import { checkOptions } from "../check-options";

type Fields = Record<string, unknown>;

const isFields = (given: unknown): given is Fields => typeof given === "object" && given !== null;

const tlsNames: Record<keyof TlsOptions, true> = {
  ca: true,
  caPassphrase: true,
  cert: true,
  key: true,
  passphrase: true,
  keyPassphrase: true,
  serverName: true,
  checkServerName: true,
  rejectUnauthorized: true,
  protocols: true,
  cipherSuites: true,
};

const tlsRemedies = {
  pfx: "give the path of the file in cert",
  minVersion: "use protocols",
  ciphers: "use cipherSuites",
  checkServerIdentity: "use serverName or checkServerName",
};

/** Options of `node:tls` are taken too, where they mean the same; certificates may be Buffers. Undefined if it cannot be understood. */
export function readTls(given: unknown): boolean | TlsOptions | undefined {
  if (typeof given === "boolean") return given;
  if (given === "true" || given === "false") return given === "true";
  if (!isFields(given)) return undefined;
  checkOptions("tls", given, { names: Object.keys(tlsNames), accepted: ["servername"], remedies: tlsRemedies });
  const { servername, ...options } = fieldsOf(given, [...Object.keys(tlsNames), "servername"]);
  const read: Fields = { ...options, serverName: options.serverName ?? servername };
  for (const name of ["ca", "cert", "key"]) {
    const values = [read[name]]
      .flat()
      .map((value) => (value instanceof Uint8Array ? Buffer.from(value).toString() : value));
    if (!values.every((value) => value === undefined || typeof value === "string")) return undefined;
    // `ca` stays a list. Several certificates or keys are joined to one PEM text.
    read[name] = name === "ca" && read.ca !== undefined ? values : values.join("\n") || undefined;
  }
  return read as TlsOptions;
}

/** Reads the `sasl` option, whose mechanism may have any spelling. Returns undefined if the option is invalid or incomplete. */
export function readSasl(given: unknown): SaslOptions | undefined {
  if (!isFields(given) || typeof given.mechanism !== "string") return undefined;
  const mechanism = given.mechanism.toUpperCase().replaceAll("_", "-");
  switch (mechanism) {
    case "PLAIN":
    case "SCRAM-SHA-256":
    case "SCRAM-SHA-512": {
      const { username, password, delegationToken } = given;
      if (typeof username !== "string" || typeof password !== "string") return undefined;
      const latest = given.latestPasswordOnly === true && { latestPasswordOnly: true };
      return { mechanism, username, password, delegationToken: delegationToken === true, ...latest };
    }
    case "OAUTHBEARER": {
      const read: Fields = { ...fieldsOf(given, ["token", "extensions"]), mechanism };
      if (isFields(read.extensions)) read.extensions = Object.fromEntries(entriesOf(read.extensions));
      return typeof read.token === "function" ? (read as SaslOptions) : undefined;
    }
    default:
      return undefined;
  }
}
