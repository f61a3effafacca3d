// JDBC URLs, with the parameters of pgJDBC, Connector/J and MariaDB Connector/J.
import { unescape } from "node:querystring";
import { fileURLToPath } from "node:url";
import { ConfigError } from "@moldau/connect";
import { type TlsFiles, type TlsMode, tlsModeNamed } from "@moldau/connectors-kit";

export interface JdbcUrl {
  readonly dialect: "postgresql" | "mysql";
  /** The servers, in the order in which they are tried. */
  readonly servers: readonly { readonly host: string; readonly port: number }[];
  /** Empty if the URL names none. */
  readonly database: string;
  /** pgJDBC's `targetServerType=primary`. */
  readonly needsPrimary: boolean;
  /** Connector/J's `zeroDateTimeBehavior=CONVERT_TO_NULL`. */
  readonly readsZeroDatesAsNull: boolean;
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly currentSchema: string | undefined;
  readonly allowPublicKeyRetrieval: boolean;
  readonly tlsMode: TlsMode;
  readonly tlsFiles: TlsFiles;
  readonly unusedParameters: readonly string[];
}

const SCHEME = /(?:jdbc:)?(?:aws-wrapper:)?(postgres(?:ql)?|mysql|mariadb):/.source;
/** A mode for several hosts is accepted and ignored. */
const HOST_MODE = /(?:(?:loadbalance|replication|sequential|failover|aurora|aws):)?/.source;
const ACCOUNT_AND_HOSTS = /\/\/(?:([^/?]*)@)?([^/?]*)/.source;
const DATABASE = /\/?([^?]*)/.source;
const QUERY = /(?:\?(.*))?/.source;

/**
 * Captures the scheme, the account, the hosts, the database and the query of URLs such as these:
 *
 *     jdbc:postgresql://ada:secret@db1:5432,db2/shop?sslmode=require
 *     jdbc:mysql:loadbalance://(host=db1,port=3306),(host=db2)/shop
 *     jdbc:postgresql:shop
 */
const URL_PARTS = new RegExp(`^${SCHEME}(?:${HOST_MODE}${ACCOUNT_AND_HOSTS})?${DATABASE}${QUERY}$`, "s");

/** A comma inside parentheses, as in `(host=db1,port=3306)`, does not separate servers. */
const COMMA_OUTSIDE_PARENTHESES = /,(?![^(]*\))/;

/** The decoding of a query turns the plus sign of `+00:00` into a space. */
const UTC_ZONE = /^((Etc\/)?(UTC|GMT)|[+ ]00:00)$/i;

/** No message repeats the URL, which may contain a password. @throws ConfigError */
export function parseJdbcUrl(text: string): JdbcUrl {
  const invalid = (problem: string): Error => new ConfigError(`connection.url ${problem}`, { key: "connection.url" });
  const [, scheme, account = "", hosts, database = "", query] = URL_PARTS.exec(text) ?? [];
  if (!scheme) throw invalid("must start with jdbc:postgresql://, jdbc:mysql:// or jdbc:mariadb://.");
  const dialect = scheme.startsWith("postgres") ? "postgresql" : "mysql";
  const servers = (hosts ?? "")
    .split(COMMA_OUTSIDE_PARENTHESES)
    .map((each) => serverOf(each, dialect === "postgresql" ? 5432 : 3306));
  // Only pgJDBC has a form without hosts, jdbc:postgresql:DATABASE.
  const lacksHosts = hosts === undefined && (dialect === "mysql" || database.includes(":"));
  if (!servers.every((each) => each !== undefined) || lacksHosts) {
    throw invalid("must have the form jdbc:KIND://HOST:PORT/DATABASE, with commas between several hosts.");
  }
  const [user, password] = account.split(/:(.*)/s).map((each) => unescape(each) || undefined);

  const parameters = new Map(
    [...new URLSearchParams(query)].map(([name, value]) => [name.toLowerCase(), { name, value }]),
  );
  // Each parameter is removed when it is read, so the unused ones remain.
  const take = (name: string): string | undefined => {
    const value = parameters.get(name)?.value;
    parameters.delete(name);
    return value;
  };
  const tlsMode = tlsModeOf(scheme, take);
  if (!tlsMode) throw invalid("has an unknown sslmode. Use disable, prefer, require, verify-ca or verify-full.");
  const searchPath = /^(?:-c ?|--)search_path=(\S+)$/.exec(parameters.get("options")?.value ?? "")?.[1];
  if (searchPath) take("options");
  const takeIf = (name: string, pattern: RegExp): boolean =>
    pattern.test(parameters.get(name)?.value ?? "") && parameters.delete(name);
  const parsed = {
    dialect,
    servers,
    database: unescape(database),
    user: take("user") ?? user,
    password: take("password") ?? password,
    needsPrimary: takeIf("targetservertype", /^(primary|master)$/i),
    readsZeroDatesAsNull: takeIf("zerodatetimebehavior", /^convert_?to_?null$/i),
    currentSchema: dialect === "postgresql" ? (take("currentschema") ?? searchPath) : undefined,
    allowPublicKeyRetrieval: take("allowpublickeyretrieval") === "true",
    tlsMode,
    tlsFiles: tlsFilesOf(take),
  } as const;

  const unusedParameters = [...parameters.values()].map(({ name }) => name);
  const unsupportedTlsParameter = unusedParameters.find((name) => /ssl|keystore|truststore/i.test(name));
  if (unsupportedTlsParameter)
    throw invalid(
      `has ${unsupportedTlsParameter}, which is not supported. Use sslmode, sslrootcert, sslcert, sslkey and sslpassword.`,
    );
  for (const [key, { name, value }] of parameters) {
    if (/^(options|sessionvariables|initsql)$/.test(key)) {
      throw invalid(
        `has ${name}, which is not supported, and ignoring it would change the data. Remove it; currentSchema selects a schema.`,
      );
    }
    if (/^(server|connection)?timezone$/.test(key) && !UTC_ZONE.test(value)) {
      throw invalid(
        `has ${name}, which is not supported, and ignoring it would change the data. Set db.timezone instead.`,
      );
    }
  }
  return { ...parsed, unusedParameters };
}

/** `HOST:PORT`, or Connector/J's `(host=HOST,port=PORT)` and `address=(host=HOST)(port=PORT)`. */
function serverOf(text: string, defaultPort: number): JdbcUrl["servers"][number] | undefined {
  const parts =
    /^(?:address=)?\(host=([\w.:-]+)(?:(?:,|\)\()port=(\d+))?\)$/i.exec(text) ??
    /^(\[[\w:.%]+\]|[\w.-]*)(?::(\d*))?$/.exec(text.trim());
  const port = Number(parts?.[2] || defaultPort);
  return parts && port < 65_536 ? { host: parts[1]!.replace(/^\[|\]$/g, "") || "localhost", port } : undefined;
}

function tlsModeOf(scheme: string, take: (name: string) => string | undefined): TlsMode | undefined {
  const [mode, ssl, useSsl, requireSsl, verify] = [
    "sslmode",
    "ssl",
    "usessl",
    "requiressl",
    "verifyservercertificate",
  ].map((name) => take(name)?.toLowerCase());
  if (mode !== undefined) return tlsModeNamed(mode);
  if (ssl === "true" || ssl === "") return "verify-full";
  if (scheme === "mariadb" && useSsl === "true") return "verify-full";
  if (useSsl === "false") return "disable";
  if (verify === "true") return "verify-ca";
  return requireSsl === "true" ? "require" : "prefer";
}

function tlsFilesOf(take: (name: string) => string | undefined): TlsFiles {
  const first = (...names: string[]) => names.map(take).find((value) => value !== undefined);
  const file = (place: string | undefined, password?: string) => {
    const path = place?.startsWith("file:/") ? fileURLToPath(place) : place?.replace(/^file:/, "");
    return { key: "connection.url", path, password };
  };
  // The type parameters are consumed and ignored, because a store's type is detected from its content.
  first("trustcertificatekeystoretype", "clientcertificatekeystoretype", "truststoretype", "keystoretype");
  return {
    trustStore: file(
      first("sslrootcert", "serversslcert", "trustcertificatekeystoreurl", "truststore"),
      first("trustcertificatekeystorepassword", "truststorepassword"),
    ),
    keyStore: file(
      first("clientcertificatekeystoreurl", "keystore"),
      first("clientcertificatekeystorepassword", "keystorepassword"),
    ),
    certificate: file(take("sslcert")),
    privateKey: file(take("sslkey"), take("sslpassword")),
  };
}
