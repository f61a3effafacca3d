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
 * Performs the next of three rounds that replace the CA without downtime. After each round, the user copies the nodes' folders.
 * 1. All nodes also trust the new CA.
 * 2. The new CA reissues all certificates.
 * 3. The nodes stop trusting the old CA.
 * The files tell which round is next: the first certificate in ca.crt signs, and the others are only trusted.
 */
export async function rotate(folder: string): Promise<{ round: 1 | 2 | 3; did: string }> {
  const { certificate } = readAuthority(folder);
  const [signing, ...others] = certificatesIn(certificate);
  const nextKey = join(folder, NEXT_KEY);
  if (existsSync(nextKey)) {
    const [next] = others;
    // This order of writes lets a second attempt after a crash reach the same result.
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
