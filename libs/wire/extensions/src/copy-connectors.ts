// `moldau connect copy` marks its two connectors only by their names and topics.
type Keys = Readonly<Record<string, string>>;

/** The name that the sink has if this connector is the source of a copy. */
export function sinkNameOfCopy(name: string, source: Keys): string | undefined {
  const prefix = source["topic.prefix"];
  return name === `${prefix}-source` ? `${prefix}-sink` : undefined;
}

/** Whether the connector of that name reads all topics of the source, as the sink of a copy does. */
export function isSinkOfCopy(sink: Keys | undefined, source: Keys): boolean {
  return sink?.["topics.regex"] === `${source["topic.prefix"]}\\..+`;
}
