// Reads a Kubernetes Secret as text entries, and writes it back only if something has changed.
import { isDeepStrictEqual } from "node:util";
import type { KubeObject, Secret } from "../core/objects";
import { type Marks, withTemplate } from "../core/secret-template";
import { coreKind, type KubernetesApi } from "./api";

export type SecretApi = Pick<KubernetesApi, "get" | "save">;
type Entries = Readonly<Record<string, string | undefined>>;

/** The resource that a Secret belongs to, and the labels and annotations that the resource wants on it. */
interface Ownership {
  readonly owner: KubeObject;
  readonly template: Marks;
}

/** A Secret as it was read, which need not exist. */
export interface OpenSecret {
  readonly object: Secret | undefined;
  readonly entries: Entries;
  /**
   * Sets these entries, removes the undefined ones, and keeps the others. It writes nothing, and returns false, if
   * that changes nothing.
   */
  write(entries: Entries, ownership?: Ownership): Promise<boolean>;
}

export async function openSecret(api: SecretApi, metadata: { name: string; namespace: string }): Promise<OpenSecret> {
  const reference = { ...coreKind("Secret"), metadata };
  const object = await api.get<Secret>(reference);
  const entries = recoded(object?.data ?? {}, { from: "base64", to: "utf8" });
  return {
    object,
    entries,
    async write(wanted, ownership) {
      const changedMetadata = ownership && metadataChangeOf(object, ownership);
      const hasEntries = Object.entries(wanted).every(([key, value]) => entries[key] === value);
      if (hasEntries && !changedMetadata) return false;
      const former = object ?? reference;
      await api.save({
        ...former,
        metadata: { ...former.metadata, ...changedMetadata },
        data: { ...object?.data, ...recoded(wanted, { from: "utf8", to: "base64" }) },
      });
      return true;
    },
  };
}

/** Returns the metadata that the Secret needs, or undefined if it has them. Owners of other kinds are kept. */
function metadataChangeOf(secret: Secret | undefined, { owner, template }: Ownership) {
  const { labels = {}, annotations = {}, ownerReferences = [] } = secret?.metadata ?? {};
  const marks = withTemplate({ labels, annotations }, template);
  const isOwned = ownerReferences.some(({ uid }) => uid === owner.metadata.uid);
  if (isOwned && isDeepStrictEqual(marks, { labels, annotations })) return undefined;
  const others = ownerReferences.filter(({ kind }) => kind !== owner.kind);
  return { ...marks, ownerReferences: [...others, ownerReferenceOf(owner)] };
}

function ownerReferenceOf({ apiVersion, kind, metadata: { name, uid } }: KubeObject) {
  return { apiVersion, kind, name, uid };
}

function recoded(entries: Entries, { from, to }: Record<"from" | "to", BufferEncoding>) {
  return Object.fromEntries(
    Object.entries(entries).map(([key, value]) => [key, value && Buffer.from(value, from).toString(to)]),
  );
}
