/** Names in messages of comma-separated attributes. No SASLprep: Kafka compares names as they are. Source: RFC 5802, ScramFormatter.saslName. */

export function escapeName(name: string): string {
  return name.replaceAll("=", "=3D").replaceAll(",", "=2C");
}

/** Returns undefined if an equals sign begins anything but `=2C` or `=3D`. */
export function unescapeName(escaped: string): string | undefined {
  if (/=(?!2C|3D)/.test(escaped)) return undefined;
  return escaped.replaceAll("=2C", ",").replaceAll("=3D", "=");
}
