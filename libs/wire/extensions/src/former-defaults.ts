// The defaults that decided the encodings of a connector before release 0.8, and that differ today. The stored data that needs
// this file: connectors that an earlier release or Kafka's workers created, whose topics, tables and files have those encodings.
// The worker writes the keys into their configurations, so that plug-ins see only ordinary keys.

type Keys = Readonly<Record<string, string>>;

/** `classes` matches each spelling of `connector.class`. Several entries can apply to a connector. */
const FORMER_DEFAULTS: readonly { readonly classes: RegExp; keys(config: Keys): Keys }[] = [
  {
    classes: /(^|\.)Postgres(Connector)?$/,
    keys: () => ({
      "interval.handling.mode": "numeric",
      "varbit.handling.mode": "bytes",
      "timetz.handling.mode": "utc",
      "include.unknown.datatypes": "false",
      "datatype.propagate.source.type": "",
    }),
  },
  {
    classes: /(^|\.)(MySql|MariaDb)(Connector)?$/,
    keys: () => ({ "enable.time.adjuster": "true", "zero.date.handling.mode": "substitute" }),
  },
];

/** The keys that keep the encodings of a connector with this configuration, unless it sets them itself. */
export function formerDefaultsOf(config: Keys): Keys {
  const className = config["connector.class"]?.trim() ?? "";
  const entries = FORMER_DEFAULTS.filter(({ classes }) => classes.test(className));
  return Object.fromEntries(entries.flatMap((entry) => Object.entries(entry.keys(config))));
}
