// Keeps a restore from taking over the bucket of a cluster that is still running. That cluster, the owner, regularly writes a
// heartbeat object. The restore watches whether the bucket changes, so the clocks need not agree.

import type { BucketClaim } from "@moldau/metadata";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { BucketError } from "@moldau/restore";
import { MANIFESTS_PREFIX } from "@moldau/tiering";
import { sleep } from "@moldau/timers";
import { decodeDocument, encodeDocument } from "../documents";
import { isSameClaim, type Owner, OWNER_KEY, readOwner } from "../owner";
import { FORCE_KEY, OVERLAY_KEY } from "../settings";

const HEARTBEAT_KEY = "cluster/heartbeat";
const INTERVAL_MS_MIN = 2000;
const INTERVAL_MS_MAX = 10_000;
/**
 * The number of polls without a change after which the owner counts as stopped. There are two in each interval, so it may miss
 * one heartbeat.
 */
const SILENT_POLLS = 5;

interface Heartbeat {
  readonly atMs: number;
  readonly intervalMs: number;
}

interface HeartbeatOptions {
  readonly claim: BucketClaim;
  readonly taskIntervalMs: number;
  readonly signal: AbortSignal;
  nowMs(this: void): number;
}

/** Runs until the signal is aborted, and never rejects. The uploads of the state report a failing store. */
export async function sendHeartbeats(store: ObjectStore, options: HeartbeatOptions): Promise<void> {
  const { claim, signal, nowMs } = options;
  const intervalMs = withinLimits(options.taskIntervalMs);
  async function send(call: CallOptions): Promise<void> {
    // A running cluster must also be noticed until it has replaced a lost, corrupt or outdated owner.
    const owner = (await readOwner(store, call).catch(() => undefined))?.owner;
    if (owner && owner.generation >= claim.generation && !isSameClaim(owner, claim)) return;
    await store.put(HEARTBEAT_KEY, encodeDocument({ atMs: nowMs(), intervalMs } satisfies Heartbeat), call);
  }
  while (!signal.aborted) {
    // A stalled request must not delay the next heartbeat.
    const deadline = new AbortController();
    send({ signal: deadline.signal }).catch(() => undefined);
    await sleep(intervalMs, { signal });
    deadline.abort();
  }
}

/** Resolves when the bucket has not changed for 2.5 heartbeat intervals. @throws BucketError if its owner is running */
export async function requireStopped(store: ObjectStore, owner: Owner, { signal }: CallOptions): Promise<void> {
  const heartbeat = await store.get(HEARTBEAT_KEY, { signal });
  if (!(await isWritten(store, { intervalMs: intervalOf(heartbeat), signal }))) return;
  throw new BucketError(
    `cluster ${owner.clusterId} is still writing to ${store.location}, so nothing was restored or changed. ` +
      `To rehearse a restore, add --read-only (${OVERLAY_KEY}). To replace that cluster, stop it, or add --force (${FORCE_KEY}=true)`,
  );
}

async function isWritten(
  store: ObjectStore,
  { intervalMs, signal }: CallOptions & { intervalMs: number },
): Promise<boolean> {
  let before = await fingerprintOf(store, { signal });
  // One change proves nothing, because the last request of a lost cluster can take effect late.
  for (let silentPolls = 0, changes = 0; changes < 2;) {
    await sleep(intervalMs / 2, { signal });
    const now = await fingerprintOf(store, { signal });
    if (now !== before) {
      before = now;
      silentPolls = 0;
      changes++;
    } else if (++silentPolls === SILENT_POLLS) return false;
  }
  return true;
}

/**
 * Returns a text that changes while a cluster writes to the bucket. The sizes of the manifests reveal brokers that run without a
 * controller.
 */
async function fingerprintOf(store: ObjectStore, options: CallOptions): Promise<string> {
  let manifestBytes = 0;
  for await (const { sizeBytes } of store.list(MANIFESTS_PREFIX, options)) manifestBytes += sizeBytes;
  return [manifestBytes, await store.get(HEARTBEAT_KEY, options), await store.get(OWNER_KEY, options)].join("\n");
}

/** A missing or corrupt heartbeat only makes the restore wait longer. */
function intervalOf(bytes: Buffer = Buffer.of()): number {
  try {
    return withinLimits(decodeDocument<Heartbeat>(HEARTBEAT_KEY, bytes, { intervalMs: "number" }).intervalMs);
  } catch {
    return INTERVAL_MS_MAX;
  }
}

function withinLimits(intervalMs: number): number {
  return Math.min(INTERVAL_MS_MAX, Math.max(INTERVAL_MS_MIN, intervalMs));
}
