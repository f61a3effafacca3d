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
      "exact.types": "false",
    }),
  },
  {
    classes: /(^|\.)(MySql|MariaDb)(Connector)?$/,
    keys: () => ({ "enable.time.adjuster": "true" }),
  },
  { classes: /(^|\.)JdbcSource(Connector)?$/, keys: () => ({ "timestamp.granularity": "connect_logical" }) },
  { classes: /(^|\.)(FileStream|Http)Sink(Connector)?$/, keys: () => ({ "logical.types": "keep" }) },
  {
    classes: /(^|\.)(S3|Hdfs3?|Directory)Sink(Connector)?$/,
    keys: (config): Keys => (writesLines(config) ? { "json.decimal.format": "BASE64" } : {}),
  },
  { classes: /./, keys: (config) => ({ ...protobufKeys(config, "key"), ...protobufKeys(config, "value") }) },
];

function writesLines(config: Keys): boolean {
  const formats = ["format.class", "keys.format.class", "headers.format.class"].map((key) => config[key] ?? "");
  return formats.some((format) => /(Json|String)Format\s*$/.test(format));
}

function protobufKeys(config: Keys, part: "key" | "value"): Keys {
  if (!/(^|\.)Protobuf(Converter)?$/.test(config[`${part}.converter`]?.trim() ?? "")) return {};
  return { [`${part}.converter.exact.schemas`]: "false" };
}

/** The keys that keep the encodings of a connector with this configuration, unless it sets them itself. */
export function formerDefaultsOf(config: Keys): Keys {
  const className = config["connector.class"]?.trim() ?? "";
  const entries = FORMER_DEFAULTS.filter(({ classes }) => classes.test(className));
  return Object.fromEntries(entries.flatMap((entry) => Object.entries(entry.keys(config))));
}
