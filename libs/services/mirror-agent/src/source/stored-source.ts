// The credentials of a source in the metadata, which every node has in memory and the controllers on their disks.
import type { MirrorNote, MirrorSource } from "@moldau/extensions";
import { seal, type Sealed, unseal } from "@moldau/config";
import { mirrorSourceOf, type StoredMirrorSource } from "@moldau/metadata";
import { mirrorNote } from "@moldau/problems";
import type { LocalCluster } from "../local-cluster";
import { MirrorError } from "../mirror-error";

const KEY = "moldau.mirror.encryption.key";

/**
 * Encrypts a source's credentials for storage, if the node has a key. The addresses are authenticated, so that no change of
 * the metadata sends the credentials elsewhere.
 */
export async function toStoredSource({ context }: LocalCluster, source: MirrorSource): Promise<StoredMirrorSource> {
  const { bootstrap, ...secret } = source;
  const key = context.config.string(KEY);
  if (key === "" || source.properties === undefined) return source;
  return { bootstrap, sealed: await seal(Buffer.from(JSON.stringify(secret)), key, Buffer.from(bootstrap.join())) };
}

/** @throws MirrorError if this gateway lacks the key */
export async function readStoredSource({ context, image }: LocalCluster, name: string): Promise<MirrorSource> {
  const { sealed, ...source } = mirrorSourceOf(image, name)!;
  if (sealed === undefined) return source;
  const plain = await unseal(sealed as Sealed, context.config.string(KEY), Buffer.from(source.bootstrap.join()));
  if (plain === undefined) throw new MirrorError(`The credentials were encrypted with another ${KEY}.`);
  return { ...source, ...(JSON.parse(plain.toString()) as object) };
}

export function credentialNotes(
  name: string,
  { properties = {} }: StoredMirrorSource = { bootstrap: [] },
): MirrorNote[] {
  if (!Object.keys(properties).some((key) => /^sasl\.|^ssl\.key/.test(key))) return [];
  return [mirrorNote("credentials-unencrypted", { name })];
}
