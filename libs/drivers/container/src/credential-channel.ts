// Lets the start script of an image create SCRAM users in the controller of its own process, whichever listeners the node has.
import { channel, subscribe } from "node:diagnostics_channel";

const NAME = "moldau:credentials";

export interface SaltedCredential {
  readonly name: string;
  readonly mechanism: "SCRAM-SHA-256" | "SCRAM-SHA-512";
  readonly iterations: number;
  readonly salt: Uint8Array;
  readonly saltedPassword: Uint8Array;
}

/** Resolves with the reason if the credential is invalid. Rejects if a later attempt may succeed. */
export type StoreCredential = (credential: SaltedCredential) => Promise<string | undefined>;

export function offerCredentialStore(store: StoreCredential): void {
  channel(NAME).publish(store);
}

export function onCredentialStore(listener: (store: StoreCredential) => void): void {
  subscribe(NAME, (store) => listener(store as StoreCredential));
}
