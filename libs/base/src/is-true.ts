/**
 * Reads a boolean setting. The metadata store a value as the client has sent it, such as `True` from Python, and only
 * DescribeConfigs normalizes it. Source: ConfigDef.parseType.
 */
export function isTrue(value: string | null | undefined): boolean {
  return value?.trim().toLowerCase() === "true";
}
