import { BackupError } from "./backup-error";

/**
 * The parts of a backup besides topics. `configs` covers cluster-wide broker, group and client metrics configurations,
 * and topic policies. `acls` covers the offers of topics and their aliases. `secrets` are those of connectors.
 * Tenants are always included.
 */
export type Part = "groups" | "configs" | "quotas" | "acls" | "secrets";

export interface Selection {
  /** Topic names, in which `*` matches any text. Default: all topics. */
  topics?: readonly string[];
  exclude?: readonly string[];
  without?: readonly Part[];
  /** Encrypts the secrets of connectors. Without it, a backup omits them. */
  encryptionKey?: string | undefined;
}

/** @throws BackupError if a wanted name matches nothing: a typing error must not pass for a backup */
export function selectTopics<T extends { name: string }>(all: readonly T[], selection: Selection, where: string): T[] {
  const matching = (pattern: string): T[] => all.filter(matcherOf(pattern));
  const unmatched = selection.topics?.find((pattern) => matching(pattern).length === 0);
  if (unmatched !== undefined) throw new BackupError(`${where} has no topic that matches --topic ${unmatched}`);
  const wanted = new Set(selection.topics?.flatMap(matching) ?? all);
  const excluded = new Set(selection.exclude?.flatMap(matching));
  return all.filter((topic) => wanted.has(topic) && !excluded.has(topic));
}

/** Returns a test for a name in which `*` matches any text. */
export function matcherOf(pattern: string): (topic: { name: string }) => boolean {
  const expression = new RegExp(`^${pattern.split(/\*+/).map(RegExp.escape).join(".*")}$`);
  return ({ name }) => expression.test(name);
}
