// The properties of CREATE CONNECTOR go to Connect, and nowhere else. Only a connector knows which of them are secret.
import { createsConnector, quoteName, quoteString, type StatementOf, type Statement } from "@moldau/sql";

const HIDDEN = "[hidden]";
const PUBLIC_KEYS = new Set(["name", "connector.class", "tasks.max", "topics", "topics.regex"]);
const SECRET_KEY = /passw|pwd|secret|token|credential|jaas|auth|(?:^|\.)key(?:\.id)?$|user\.info/i;
/** The user information and the parameters of a URL. */
const URL_SECRET = /(?<=:\/\/[^/@\s:]{0,200}:)[^/@\s]+(?=@)|(?<=(?:passw(?:or)?d|pwd|secret|token|key)=)[^&;]+/gi;

type Config = Readonly<Record<string, string>>;

export function maskConfig(config: Config): Config {
  return Object.fromEntries(Object.entries(config).map(([key, value]) => [key, PUBLIC_KEYS.has(key) ? value : HIDDEN]));
}

/** Apache Kafka's Connect quotes invalid values in its errors. */
export function maskMessage(message: string, config: Config): string {
  const secrets = Object.entries(config).flatMap(([key, value]) =>
    SECRET_KEY.test(key) ? [value] : (value.match(URL_SECRET) ?? []),
  );
  return secrets.filter(Boolean).reduce((text, secret) => text.replaceAll(secret, HIDDEN), message);
}

/** The text of a statement for a response. Without `statement`, the text could not be parsed. */
export function publicTextOf(text: string, statement?: Statement): string {
  if (statement?.kind !== "createConnector") return createsConnector(text) ? `CREATE CONNECTOR ${HIDDEN};` : text;
  const { type, ifNotExists, name } = statement;
  const properties = Object.entries(maskConfig(configOf(statement))).map((pair) => pair.map(quoteString).join("="));
  return `CREATE ${type} CONNECTOR ${ifNotExists ? "IF NOT EXISTS " : ""}${quoteName(name.text)} WITH (${properties.join(", ")});`;
}

export function configOf({ properties }: StatementOf<"createConnector">): Config {
  const given = properties.filter(({ value }) => value.value !== null);
  return Object.fromEntries(
    given.map(({ name, value: { value, text } }) => [
      name.text,
      typeof value === "string" ? value : text.toLowerCase(),
    ]),
  );
}
