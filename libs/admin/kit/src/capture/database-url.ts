import { unescape } from "node:querystring";
import { usageError } from "../errors";

export interface DatabaseUrl {
  readonly kind: "postgresql" | "mysql" | "mariadb";
  readonly host: string;
  readonly port: string;
  readonly database: string;
  readonly user: string;
  readonly password: string | undefined;
  /** The parameters, without the account. */
  readonly parameters: URLSearchParams;
}

/** Parses the URL of a capture's or a copy's database. Error messages never repeat the URL, which may contain a password. */
export function parseDatabaseUrl(
  text: string,
  side: "source" | "target",
  env: Readonly<Record<string, string | undefined>>,
): DatabaseUrl {
  const plain = text.replace(/^jdbc:/, "").replace(/^postgres:/, "postgresql:");
  const url = URL.canParse(plain) ? new URL(plain) : undefined;
  const kind = (["postgresql", "mysql", "mariadb"] as const).find((each) => url?.protocol === `${each}:`);
  const user = url?.searchParams.get("user") ?? unescape(url?.username ?? "");
  if (!url?.hostname || !kind || !user || url.pathname.length < 2 || url.hash !== "")
    throw usageError(
      `the ${side} must have the form postgresql://USER:PASSWORD@HOST:PORT/DATABASE, or the same with mysql or mariadb; percent-encode special characters`,
    );
  const password =
    url.searchParams.get("password") ?? (unescape(url.password) || env[`MOLDAU_${side.toUpperCase()}_PASSWORD`]);
  return {
    kind,
    host: url.hostname,
    port: url.port || (kind === "postgresql" ? "5432" : "3306"),
    database: unescape(url.pathname.slice(1)),
    user,
    password,
    parameters: new URLSearchParams([...url.searchParams].filter(([name]) => name !== "user" && name !== "password")),
  };
}
