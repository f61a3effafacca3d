import type { KeyObject, X509Certificate } from "node:crypto";

/** A private key in a store, still encrypted: a trust store's keys are not needed. */
export interface StoredKey {
  /** Rejects with a StoreError. */
  decrypt(): Promise<KeyObject>;
  /** The key's own certificate, as far as the store says which it is. */
  readonly own: X509Certificate | undefined;
  /** The certificates that may belong to its chain. */
  readonly certificates: readonly X509Certificate[];
}

/** What a PKCS12 or JKS file contains. */
export interface StoreContent {
  readonly keys: readonly StoredKey[];
  /** The certificates that the file says are trusted. */
  readonly trusted: readonly X509Certificate[];
}

export interface StorePasswords {
  /** The store's password. If it is undefined, the integrity check of the file is skipped. */
  readonly store: string | undefined;
  /** Default: the store's. */
  readonly key?: string | undefined;
}

/** Why a store cannot be opened. */
export class StoreError extends Error {
  constructor(
    readonly problem: "wrong-password" | "wrong-key-password" | "no-password" | "damaged" | "unsupported",
    /** What is not supported. */
    readonly feature = "",
  ) {
    super(problem);
  }
}
