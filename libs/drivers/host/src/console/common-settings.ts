// The static settings on which nodes must agree, because a client would otherwise be treated differently by each of them.
import { createHash } from "node:crypto";
import type { NodeId } from "@moldau/base";
import { type Config, listenerSecurity, sharedSettingsOf } from "@moldau/config";
import { type MetadataImage, storedAclPolicy } from "@moldau/metadata";
import type { SettingDigest } from "@moldau/health";
import { aclSettingsOf, configuredAclPolicy } from "../access";
import { parseListeners } from "../parse-listeners";

/** The roles that read each key. */
const READERS: Readonly<Record<string, readonly string[]>> = {
  "ssl.principal.mapping.rules": ["gateway"],
  "sasl.oauthbearer.sub.claim.name": ["gateway"],
  "delegation.token.secret.key": ["gateway", "controller"],
  "moldau.durability": ["broker"],
  "moldau.election.witnesses": ["controller"],
};
/** The keys that a listener can override, with their SASL mechanisms. */
const OF_LISTENER = [["ssl.principal.mapping.rules"], ["sasl.oauthbearer.sub.claim.name", "OAUTHBEARER"]] as const;
/** The keys of the ACL policy, each with its field in `AclPolicy`. */
const OF_POLICY = [
  ["super.users", "superUsers"],
  ["allow.everyone.if.no.acl.found", "opensUncovered"],
] as const;
/** The hexadecimal digits of a digest: enough to notice a difference, and too few to confirm a guessed secret. */
const DIGEST_DIGITS = 4;

/**
 * Returns a short hash of each such setting of a node. The health check compares the hashes of all nodes, so that no secret is
 * sent.
 */
export function settingDigests(
  { nodeId, config }: { nodeId: NodeId; config: Config },
  image: MetadataImage | undefined,
): SettingDigest[] {
  const roles = config.list("process.roles");
  const values = Object.entries(READERS)
    .filter(([, readers]) => readers.some((role) => roles.includes(role)))
    .map(([key]): [string, unknown] => [key, config.text(key)]);
  if (roles.includes("gateway")) values.push(...listenerOverrides(config));
  // The other nodes get the settings of whichever controller is active.
  const shared = roles.includes("controller") ? sharedSettingsOf(config.given()) : undefined;
  if (shared !== undefined) values.push(["a setting for the other roles", shared]);
  if (roles.some((role) => role !== "broker")) {
    // Controllers are the source of the stored policy, so each of them needs its own.
    const inherited = image && !roles.includes("controller") ? storedAclPolicy(image) : undefined;
    const policy = configuredAclPolicy(config) ?? inherited;
    values.push(["authorizer.class.name", policy !== undefined]);
    // A value that the inherited policy overrides is compared too, so that it is not ignored silently.
    if (policy)
      for (const [key, field] of OF_POLICY)
        values.push([key, (config.isSet(key) ? aclSettingsOf(config) : policy)[field]]);
  }
  const digestOf = (value: unknown) => createHash("sha256").update(JSON.stringify(value)).digest("hex");
  return values.map(([key, value]) => [nodeId, key, digestOf(value).slice(0, DIGEST_DIGITS)]);
}

/**
 * Returns each listener's security settings. A value is null where it equals the node's setting, so that a difference in
 * that setting is reported only once.
 */
function listenerOverrides(config: Config): [string, unknown][] {
  return parseListeners("listeners", config.list("listeners")).flatMap(({ name }) =>
    OF_LISTENER.map(([key, mechanism]): [string, unknown] => {
      const value = listenerSecurity(config, name).read(key, mechanism);
      return [`${key} of listener ${name}`, value === config.text(key) ? null : value];
    }),
  );
}
