import { parseProperties } from "./properties";

/** Keys that only librdkafka has. Source: its CONFIGURATION.md. */
const librdkafkaKey =
  /^(metadata\.broker\.list|sasl\.(mechanisms|username|password|oauthbearer\.(method|config|client\.(id|secret)))|ssl\.(ca|certificate|key)\.(location|pem)|enable\.ssl\.certificate\.verification)$/;
/** Keys that only Java's clients have. kcat rejects a file with one of them. */
const javaKey = /^(config\.providers|ssl\.(truststore\.|keystore\.(type|key|certificate\.chain)$))/;

/**
 * The settings in a client's configuration file; the last one of a key counts. A file that kcat accepts and that has one of librdkafka's own
 * keys is read as kcat reads it, where a backslash is an ordinary character. Any other file is read as Java reads it.
 */
export function parseClientFile(text: string): Map<string, string> {
  return parseKcatFile(text) ?? new Map(parseProperties(text).map(({ key, value }) => [key, value]));
}

/** Source: read_conf_file in kcat.c. */
function parseKcatFile(text: string): Map<string, string> | undefined {
  const settings = new Map<string, string>();
  for (const line of text.split("\n").map((each) => each.trim())) {
    if (line === "" || line.startsWith("#")) continue;
    const [, key, value] = /^([\w.]+)=\s*(.*)$/.exec(line.replace(/\\+([:=])/g, "$1")) ?? [];
    if (key === undefined || javaKey.test(key)) return undefined;
    settings.set(key, value!);
  }
  return [...settings.keys()].some((key) => librdkafkaKey.test(key)) ? settings : undefined;
}
