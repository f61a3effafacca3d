// The properties of CREATE CONNECTOR go to Connect, and nowhere else. Only a connector knows which of them are secret.
import { possibleSecrets } from "@moldau/base";
import { createsConnector, quoteName, quoteString, type StatementOf, type Statement } from "@moldau/sql";

const HIDDEN = "[hidden]";
const PUBLIC_KEYS = new Set(["name", "connector.class", "tasks.max", "topics", "topics.regex"]);

type Config = Readonly<Record<string, string>>;

export function maskConfig(config: Config): Config {
  return Object.fromEntries(Object.entries(config).map(([key, value]) => [key, PUBLIC_KEYS.has(key) ? value : HIDDEN]));
}

/** Apache Kafka's Connect quotes invalid values in its errors. */
export function maskMessage(message: string, config: Config): string {
  return possibleSecrets(config).reduce((text, secret) => text.replaceAll(secret, HIDDEN), message);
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
