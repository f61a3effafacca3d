import type { KubeObject, Secret } from "../core/objects";
import { coreKind, type KubernetesApi } from "./api";

export type SecretApi = Pick<KubernetesApi, "get" | "save">;
type Entries = Readonly<Record<string, string | undefined>>;

/** A Secret as it was read, which need not exist. */
export interface OpenSecret {
  readonly object: Secret | undefined;
  readonly entries: Entries;
  /**
   * Sets these entries, removes the undefined ones, and keeps the others. It writes nothing, and returns false, if
   * that changes nothing.
   */
  write(entries: Entries, owner?: KubeObject): Promise<boolean>;
}

export async function openSecret(api: SecretApi, metadata: { name: string; namespace: string }): Promise<OpenSecret> {
  const reference = { ...coreKind("Secret"), metadata };
  const object = await api.get<Secret>(reference);
  const entries = recoded(object?.data ?? {}, { from: "base64", to: "utf8" });
  return {
    object,
    entries,
    async write(wanted, owner) {
      const isOwned = !owner || object?.metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid);
      if (isOwned && Object.entries(wanted).every(([key, value]) => entries[key] === value)) return false;
      const former = object ?? reference;
      await api.save({
        ...former,
        metadata: { ...former.metadata, ...(owner && { ownerReferences: [ownerReferenceOf(owner)] }) },
        data: { ...object?.data, ...recoded(wanted, { from: "utf8", to: "base64" }) },
      });
      return true;
    },
  };
}

function ownerReferenceOf({ apiVersion, kind, metadata: { name, uid } }: KubeObject) {
  return { apiVersion, kind, name, uid };
}

function recoded(entries: Entries, { from, to }: Record<"from" | "to", BufferEncoding>) {
  return Object.fromEntries(
    Object.entries(entries).map(([key, value]) => [key, value && Buffer.from(value, from).toString(to)]),
  );
}
