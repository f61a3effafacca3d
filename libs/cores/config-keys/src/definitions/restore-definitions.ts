import { type KeyDeclarations, splitList } from "./definition";

export const KEY_LENGTH_MIN = 16;

/** Validates the length of a secret. The message omits the value. */
export function longEnough(value: string): string | undefined {
  return value === "" || value.length >= KEY_LENGTH_MIN
    ? undefined
    : `the key needs at least ${KEY_LENGTH_MIN} characters; create one with: openssl rand -hex 32`;
}

function nodeIds(value: string): string | undefined {
  const items = splitList(value);
  const wrong = items.find((item) => !/^\d{1,9}$/.test(item));
  if (wrong !== undefined) return `"${wrong}" is not a node id`;
  return new Set(items.map(Number)).size < items.length ? "a node id is listed twice" : undefined;
}

/** Keys for the cluster's state in the bucket of tiered storage. */
export const restoreRows = {
  "moldau.remote.storage.encryption.key": {
    type: "password",
    documentation:
      "Encrypts users, delegation tokens, secret broker settings and the secrets of connectors and mirrors in the bucket. Without it a restore lacks them. " +
      "A restore needs the same key, so keep a copy outside the cluster.",
    importance: "high",
    check: longEnough,
  },
  "moldau.remote.storage.accept.empty": {
    type: "boolean",
    default: false,
    documentation:
      "Whether a cluster that already has a bucket may continue with an empty one, without its remote records. " +
      "Set it on the controllers only after the bucket was lost, and then remove it.",
    importance: "low",
  },
  "moldau.remote.storage.restore": {
    type: "string",
    default: "false",
    documentation:
      "Whether a new cluster begins with the contents of the bucket, and fences the former cluster. " +
      "without-credentials restores without the encryption key. Ignored once the cluster exists.",
    values: ["false", "true", "without-credentials"],
  },
  "moldau.remote.storage.restore.brokers": {
    type: "list",
    default: [],
    documentation:
      "The node ids of a restored cluster's brokers. If empty, replicas stay on brokers with the former ids.",
    check: nodeIds,
  },
  "moldau.remote.storage.restore.force": {
    type: "boolean",
    default: false,
    documentation: "Whether a restore takes the bucket without checking that the former cluster has stopped.",
    importance: "low",
  },
  "moldau.remote.storage.overlay.url": {
    type: "string",
    default: "",
    documentation:
      "Makes a restore read-only: the new cluster only reads moldau.remote.storage.url, and writes to this empty folder or S3 prefix instead. " +
      "Set it on all brokers and controllers of that cluster.",
    importance: "low",
  },
} as const satisfies KeyDeclarations;
