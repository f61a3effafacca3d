// JDBC URLs, with the parameters of pgJDBC, Connector/J and MariaDB Connector/J.
import { fileURLToPath } from "node:url";
import { ConfigError } from "@moldau/connect";
import { type TlsFiles, type TlsMode, tlsModeNamed } from "@moldau/connectors-kit";

export interface JdbcUrl {
  readonly dialect: "postgresql" | "mysql";
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly currentSchema: string | undefined;
  readonly allowPublicKeyRetrieval: boolean;
  readonly tlsMode: TlsMode;
  readonly tlsFiles: TlsFiles;
  readonly unusedParameters: readonly string[];
}

/** No message repeats the URL, which may contain a password. @throws ConfigError */
export function parseJdbcUrl(text: string): JdbcUrl {
  const invalid = (problem: string): Error => new ConfigError(`connection.url ${problem}`, { key: "connection.url" });
  const bare = text.replace(/^jdbc:/, "");
  const scheme = /^(postgres(?:ql)?|mysql|mariadb):\/\//.exec(bare)?.[1];
  if (!scheme) throw invalid("must start with jdbc:postgresql://, jdbc:mysql:// or jdbc:mariadb://.");
  if (!URL.canParse(bare) || bare.includes("#")) {
    throw invalid("must have the form jdbc:KIND://HOST:PORT/DATABASE, with one host. Write # as %23.");
  }
  const url = new URL(bare);
  const dialect = scheme.startsWith("postgres") ? "postgresql" : "mysql";
  if (url.pathname.length < 2) throw invalid("must name a database after the host.");

  const parameters = new Map([...url.searchParams].map(([name, value]) => [name.toLowerCase(), { name, value }]));
  const take = (name: string): string | undefined => {
    const value = parameters.get(name)?.value;
    parameters.delete(name);
    return value;
  };
  const tlsMode = tlsModeOf(scheme, take);
  if (!tlsMode) throw invalid("has an unknown sslmode. Use disable, prefer, require, verify-ca or verify-full.");
  const parsed = {
    dialect,
    host: url.hostname.replace(/^\[|\]$/g, "") || "localhost",
    port: Number(url.port || (dialect === "postgresql" ? 5432 : 3306)),
    database: decodeURIComponent(url.pathname.slice(1)),
    user: take("user") ?? (decodeURIComponent(url.username) || undefined),
    password: take("password") ?? (decodeURIComponent(url.password) || undefined),
    currentSchema: dialect === "postgresql" ? take("currentschema") : undefined,
    allowPublicKeyRetrieval: take("allowpublickeyretrieval") === "true",
    tlsMode,
    tlsFiles: tlsFilesOf(take),
  } as const;

  const unusedParameters = [...parameters.values()].map(({ name }) => name);
  const ofTls = unusedParameters.find((name) => /ssl|keystore|truststore/i.test(name));
  if (ofTls)
    throw invalid(`has ${ofTls}, which is not supported. Use sslmode, sslrootcert, sslcert, sslkey and sslpassword.`);
  for (const [key, { name, value }] of parameters) {
    if (/^(options|sessionvariables|initsql)$/.test(key)) {
      throw invalid(
        `has ${name}, which is not supported, and ignoring it would change the data. Remove it; currentSchema selects a schema.`,
      );
    }
    if (/^(server|connection)?timezone$/.test(key) && !/^((Etc\/)?(UTC|GMT)|[+ ]00:00)$/i.test(value)) {
      throw invalid(
        `has ${name}, which is not supported, and ignoring it would change the data. Set db.timezone instead.`,
      );
    }
  }
  return { ...parsed, unusedParameters };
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
  if (ssl === "true" || ssl === "" || (scheme === "mariadb" && useSsl === "true")) return "verify-full";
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
  // A store's content tells its type.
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
