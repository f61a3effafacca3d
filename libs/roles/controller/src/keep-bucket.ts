// Connects the controller to the bucket of tiered storage, where it keeps the cluster's state and from which it restores a cluster.
import { randomUuid } from "@moldau/base";
import type { BucketKeeper, openBucket } from "@moldau/cluster-bucket";
import { ConfigError } from "@moldau/config";
import { checkCopiedDisks, markOriginalDisks, type RoleContext } from "@moldau/host";
import { historyRecords, type MetadataRecord } from "@moldau/metadata";
import { type ControllerQueue, isTemporaryFailure } from "./metadata/controller-queue";
import type { MetadataLog } from "./metadata/metadata-log";

export interface BucketOptions {
  /** The simulation replaces the store. */
  openStore?(this: void, context: RoleContext<"controller">): ReturnType<typeof openBucket>;
}

export interface BucketParts {
  readonly queue: Pick<ControllerQueue, "decideEarly">;
  readonly metadata: Pick<MetadataLog, "image" | "onChange">;
  readonly identity: { readonly clusterId: string };
  /** The first records of a new cluster, or the error that prevented reading them. */
  readonly formatted: readonly MetadataRecord[] | Error;
  bootstrap(): Promise<void>;
}

/**
 * Loads the code and opens the store, unless tiered storage is off. The returned function starts the keeper without waiting.
 * @throws ConfigError, BucketError, UsageError
 */
export async function prepareBucket(
  context: RoleContext<"controller">,
  { openStore, directory }: BucketOptions & { directory: string },
): Promise<((parts: BucketParts) => BucketKeeper) | undefined> {
  const { config, clock, disk, random, telemetry } = context;
  if (!config.boolean("remote.log.storage.system.enable")) {
    if (config.string("moldau.remote.storage.restore") === "false") return undefined;
    throw new ConfigError(
      "a restore needs the former cluster's bucket: set remote.log.storage.system.enable=true and moldau.remote.storage.url",
    );
  }
  const { BucketKeeper, bucketSettingsOf, checkAccess, openBucket, requireOwner } =
    await import("@moldau/cluster-bucket");
  const store = await (openStore ?? openBucket)(context);
  const node = { disk, role: "controller", directories: [directory] } as const;
  let ownerAtStart = await checkAccess(store);
  await checkCopiedDisks(node, async () => (ownerAtStart ??= await requireOwner(store)));
  await markOriginalDisks(node);
  return ({ queue, metadata, identity, formatted, bootstrap }) => {
    const keeper = new BucketKeeper({
      store,
      settings: bucketSettingsOf(config),
      ownerAtStart,
      sweepIntervalMs: config.number("moldau.remote.storage.sweep.interval.ms"),
      clock,
      random,
      log: telemetry.log,
      metrics: telemetry.metrics,
      controller: {
        image: () => metadata.image,
        async write(records) {
          await queue.decideEarly((image) => ({
            records: [...records, ...historyRecords(image, () => randomUuid(random))],
            reply: undefined,
          }));
        },
        beginning() {
          if (formatted instanceof Error) throw formatted;
          return {
            clusterId: metadata.image.clusterId || identity.clusterId || randomUuid(random),
            initialUsers: formatted.filter(({ name }) => name === "UserScramCredentialRecord"),
          };
        },
        bootstrap,
        isTemporary: isTemporaryFailure,
        fatal: (error) => context.fatal(error),
      },
    });
    metadata.onChange((delta) => keeper.onChange(delta));
    return keeper;
  };
}
