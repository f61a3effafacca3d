// `moldau view-copy` copies the views of a SQL server into PostgreSQL with a connector. This finds that server, lists its
// views, and derives the keys with which the connector reaches it.
import { CliError, registryOptions, type Session, SQL_SERVER } from "@moldau/admin-kit";
import { authorizationHeader, ServiceApi } from "@moldau/http-client";
import { note } from "../capture/waiting";

type Keys = Record<string, string>;
export type SqlServer = Awaited<ReturnType<typeof registryOptions>>;

const PEM = "-----BEGIN ";

export async function sqlServerOf(session: Session, given: string | undefined): Promise<SqlServer> {
  return registryOptions(await session.target(), given, session.terminal, SQL_SERVER);
}

/**
 * Returns the name of a view's table. The SQL server folds unquoted names to upper case and PostgreSQL to lower case, so a name
 * without lower-case letters is converted.
 */
export function tableNameOf(view: string): string {
  return /[a-z]/.test(view) ? view : view.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

/** The connector gets the caller's own login and CAs, unless `given` has others. */
export async function serverKeys(session: Session, { url, auth, tls }: SqlServer, given: Keys): Promise<Keys> {
  const keys: Keys = { "sql.server.url": [url].flat().join() };
  if (auth && !("sql.server.user" in given)) {
    if (!("username" in auth))
      throw new CliError("a connector cannot renew your token; set sql.server.user and its password with --config");
    Object.assign(keys, { "sql.server.user": auth.username, "sql.server.password": auth.password });
    await note(
      session,
      `The connector reads the views as ${auth.username}; --config sql.server.user=NAME changes that.`,
    );
  }
  const authorities = typeof tls === "object" ? [tls.ca ?? []].flat() : [];
  if (authorities.length === 0 || Object.keys(given).some((key) => key.startsWith("sql.server.ssl."))) return keys;
  const texts = await Promise.all(
    authorities.map(async (ca) => (ca.includes(PEM) ? ca : session.terminal.readFile(ca))),
  );
  // A file with CAs may also have a private key, which must not enter the configuration.
  const certificates = texts.join("\n").match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  if (certificates === null)
    throw new CliError("your truststore is not PEM; set sql.server.ssl.truststore.location with --config");
  return { ...keys, "sql.server.ssl.truststore.certificates": certificates.join("\n") };
}

export async function listViews(
  session: Session,
  { url, auth, tls }: SqlServer,
): Promise<{ name: string; followsCommits: boolean }[]> {
  const api = new ServiceApi({
    url: [url].flat()[0]!,
    explain: ({ origin, status, cause, message = `${origin} responded with status ${status}` }) =>
      new CliError(cause ? `cannot reach a SQL server at ${origin} (${cause.reason}); name it with --server` : message),
    tls: typeof tls === "object" ? (await import("@moldau/client")).httpsOptions(tls) : undefined,
    agent: { keepAlive: false },
  });
  const [{ views }] = await api.json<[{ views: { name: string; followsCommits: boolean }[] }]>({
    method: "POST",
    path: "/ksql",
    body: { ksql: "SHOW VIEWS;" },
    headers: await authorizationHeader(auth),
    stallMs: session.settings().timeoutMs,
  });
  return views.map(({ name, followsCommits }) => ({ name: tableNameOf(name), followsCommits }));
}
