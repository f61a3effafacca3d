// What the secured clusters of `moldau up --secure` and `moldau init` have in common.
import { randomBytes } from "node:crypto";

/** The user who may do everything. */
export const ADMINISTRATOR = "admin";

export const securedClusterSettings: ReadonlyMap<string, string> = new Map([
  ["authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"],
  ["super.users", `User:${ADMINISTRATOR}`],
  ["sasl.enabled.mechanisms", "SCRAM-SHA-512,SCRAM-SHA-256"],
]);

/** Generates a password that needs no quoting in any client's file. */
export function newPassword(): string {
  return randomBytes(18).toString("base64url");
}
