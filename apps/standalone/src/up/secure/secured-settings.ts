// What the secured clusters of `moldau up --secure` and `moldau init` have in common.
import { randomBytes } from "node:crypto";

/** The user who may do everything. */
export const ADMINISTRATOR = "admin";

export const securedClusterSettings: ReadonlyMap<string, string> = new Map([
  ["authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"],
  ["super.users", `User:${ADMINISTRATOR}`],
  ["sasl.enabled.mechanisms", "SCRAM-SHA-512,SCRAM-SHA-256"],
]);

/** The entries of lists that the administrator's profile needs. */
const OF_ADMINISTRATOR = [
  { key: "super.users", separator: ";", entry: `User:${ADMINISTRATOR}` },
  { key: "sasl.enabled.mechanisms", separator: ",", entry: "SCRAM-SHA-512" },
];

/** Completes the user's settings, because without its administrator a new cluster has no account that can create others. */
export function keepingAdministrator(settings: ReadonlyMap<string, string>): Map<string, string> {
  const kept = new Map(settings);
  for (const { key, separator, entry } of OF_ADMINISTRATOR) {
    const entries = settings
      .get(key)
      ?.split(separator)
      .flatMap((each) => each.trim() || []);
    if (entries !== undefined) kept.set(key, [...new Set([entry, ...entries])].join(separator));
  }
  return kept;
}

/** Generates a password that needs no quoting in any client's file. */
export function newPassword(): string {
  return randomBytes(18).toString("base64url");
}
