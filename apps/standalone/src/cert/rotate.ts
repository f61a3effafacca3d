import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createAuthority } from "@moldau/tls";
import {
  authorityFiles,
  certificatesIn,
  issuedFolders,
  readAuthority,
  writePem,
  writeTrusted,
} from "./certificate-folder";
import { renew } from "./issue";

/** The key of the CA that is trusted already and does not sign yet. */
const NEXT_KEY = "next-ca.key";

/**
 * One of the three rounds in which a cluster gets another authority without a pause. After each, the nodes' folders are copied to their machines.
 * 1. All trust the new one too. 2. It has issued all certificates. 3. The old one is not trusted any more.
 * The files tell which round is next: the first certificate in ca.crt signs, and the others are only trusted.
 */
export async function rotate(folder: string): Promise<{ round: 1 | 2 | 3; did: string }> {
  const { certificate } = readAuthority(folder);
  const [signing, ...others] = certificatesIn(certificate);
  const nextKey = join(folder, NEXT_KEY);
  if (existsSync(nextKey)) {
    const [next] = others;
    // In this order, a second attempt after a crash does the same.
    writePem(join(folder, authorityFiles.key), readFileSync(nextKey, "utf8"));
    writeTrusted(folder, [next!, signing!]);
    rmSync(nextKey);
    await renew(folder, issuedFolders(folder));
    return { round: 2, did: "all certificates are now issued by the new CA" };
  }
  if (others.length > 0) {
    writeTrusted(folder, [signing!]);
    return { round: 3, did: "the old CA is no longer trusted" };
  }
  const next = await createAuthority("Moldau cluster");
  writePem(nextKey, next.key);
  writeTrusted(folder, [signing!, next.certificate]);
  return { round: 1, did: "all certificate directories now also trust a new CA" };
}
