/** The system property that names a JAAS file. */
export const JAAS_FILE_PROPERTY = "java.security.auth.login.config";

/** The words of a variable such as `KAFKA_OPTS`, without their quotes. */
export function javaOptions(text: string): string[] {
  const words = text.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
  return words.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, "$1$2"));
}

/** The value of `-Dname=value` in such a variable. As in Java, the last one counts. A JAAS file may be named with `==`. */
export function systemProperty(text: string, name: string): string | undefined {
  const prefix = `-D${name}=`;
  const option = javaOptions(text).findLast((word) => word.startsWith(prefix));
  return option?.slice(prefix.length).replace(/^=/, "");
}
