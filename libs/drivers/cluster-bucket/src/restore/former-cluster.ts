import { imageOf, type MetadataImage } from "@moldau/metadata";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { damaged } from "../documents";
import { BucketError, checkFeatures } from "@moldau/restore";
import { nameOf, OWNER_KEY, type StoredOwner } from "../owner";
import { findOwner, manifestsIn } from "../repair/find-owner";
import { type BucketSettings, RESTORE_KEY } from "../settings";
import { readState } from "../state/state-document";

/** The last state that the bucket has of the cluster. */
export interface FormerCluster {
  readonly stored: StoredOwner;
  readonly image: MetadataImage;
  readonly uploadedMs: number;
  readonly missingCredentials: number;
}

/** Changes nothing in the bucket. @throws BucketError if the bucket has no cluster that this release can restore */
export async function readFormerCluster(
  store: ObjectStore,
  settings: BucketSettings,
  { signal }: CallOptions,
): Promise<FormerCluster> {
  for (let missingKey: string | undefined; ;) {
    const { owner, version, defect } = await findOwner(store, { signal });
    const pointer = owner?.state;
    if (!pointer) {
      for await (const _ of manifestsIn(store, { signal }))
        throw damaged(nameOf(store, OWNER_KEY), `it ${defect ?? "is incomplete"}, and no state remains`);
      throw new BucketError(
        `${store.location} contains no cluster to restore; check moldau.remote.storage.url, ` +
          `or start an empty cluster without --restore and ${RESTORE_KEY}`,
      );
    }
    if (pointer.key === missingKey) throw damaged(nameOf(store, pointer.key), "it does not exist");
    const state = await readState(store, pointer, { ...settings, signal });
    if (state) {
      const image = imageOf(state.records, { offset: pointer.offset, epoch: 0 });
      checkFeatures(image);
      return {
        stored: { owner, version },
        image,
        uploadedMs: pointer.uploadedMs,
        missingCredentials: state.missingCredentials,
      };
    }
    // A cluster that is still running has replaced its state in the meantime.
    missingKey = pointer.key;
  }
}
