import { isDeepStrictEqual } from "node:util";
import type { KubeObject, Secret } from "../core/objects";
import { type Marks, withTemplate } from "../core/secret-template";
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
  write(entries: Entries, user?: { owner: KubeObject; template: Marks }): Promise<boolean>;
}

export async function openSecret(api: SecretApi, metadata: { name: string; namespace: string }): Promise<OpenSecret> {
  const reference = { ...coreKind("Secret"), metadata };
  const object = await api.get<Secret>(reference);
  const entries = recoded(object?.data ?? {}, { from: "base64", to: "utf8" });
  return {
    object,
    entries,
    async write(wanted, user) {
      const { labels = {}, annotations = {}, ownerReferences } = object?.metadata ?? {};
      const marks = user && withTemplate({ labels, annotations }, user.template);
      const isMarked =
        !user ||
        (ownerReferences?.some(({ uid }) => uid === user.owner.metadata.uid) &&
          isDeepStrictEqual(marks, { labels, annotations }));
      if (isMarked && Object.entries(wanted).every(([key, value]) => entries[key] === value)) return false;
      const former = object ?? reference;
      await api.save({
        ...former,
        metadata: { ...former.metadata, ...marks, ...(user && { ownerReferences: [ownerReferenceOf(user.owner)] }) },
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
