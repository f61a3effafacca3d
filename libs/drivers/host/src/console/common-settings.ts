// The static settings on which nodes must agree, because a client would otherwise be treated differently by each of them.
import { createHash } from "node:crypto";
import type { HealthFinding, NodeId } from "@moldau/base";
import type { Config } from "@moldau/config";
import { type MetadataImage, storedAclPolicy } from "@moldau/metadata";
import { configuredAclPolicy } from "../access";

export type SettingDigest = [nodeId: NodeId, key: string, digest: string];

/** The roles that read each key. */
const READERS: Readonly<Record<string, readonly string[]>> = {
  "ssl.principal.mapping.rules": ["gateway"],
  "delegation.token.secret.key": ["gateway", "controller"],
  "moldau.durability": ["broker"],
  "moldau.compare.replicas.after.kill": ["controller"],
};
/** Enough to notice a difference, and too few to confirm a guessed secret. */
const DIGEST_DIGITS = 4;

export function settingDigests(
  { nodeId, config }: { nodeId: NodeId; config: Config },
  image: MetadataImage | undefined,
): SettingDigest[] {
  const roles = config.list("process.roles");
  const values = Object.entries(READERS)
    .filter(([, readers]) => readers.some((role) => roles.includes(role)))
    .map(([key]): [string, unknown] => [key, config.string(key)]);
  if (roles.some((role) => role !== "broker")) {
    // Controllers are the source of the stored policy, so each of them needs its own.
    const inherited = image && !roles.includes("controller") ? storedAclPolicy(image) : undefined;
    const policy = configuredAclPolicy(config) ?? inherited;
    values.push(["authorizer.class.name", policy !== undefined]);
    if (policy)
      values.push(["super.users", policy.superUsers], ["allow.everyone.if.no.acl.found", policy.opensUncovered]);
  }
  const digestOf = (value: unknown) => createHash("sha256").update(JSON.stringify(value)).digest("hex");
  return values.map(([key, value]) => [nodeId, key, digestOf(value).slice(0, DIGEST_DIGITS)]);
}

/** These are warnings, because values differ during every rolling change. */
export function differingSettings(digests: readonly SettingDigest[]): HealthFinding[] {
  return [...new Set(digests.map(([, key]) => key))].flatMap((key): HealthFinding[] => {
    const nodes = new Map<string, NodeId[]>();
    for (const [nodeId, , digest] of digests.filter((each) => each[1] === key).sort(([a], [b]) => a - b))
      nodes.set(digest, [...(nodes.get(digest) ?? []), nodeId]);
    if (nodes.size < 2) return [];
    const groups = [...nodes.values()].map((ids) => `${ids.length > 1 ? "nodes" : "node"} ${ids.join(", ")}`);
    const message = `${key} differs between ${groups.join(" and ")}; set the same value on all of them`;
    return [{ check: "processes", level: "warning", subject: key, message }];
  });
}
