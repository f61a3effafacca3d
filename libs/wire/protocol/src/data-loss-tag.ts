import type { TaggedField } from "./reader";

/** In an UnregisterBroker request, the caller's consent to giving up the records that only this broker has (KIP-482). */
export const dataLossAccepted: TaggedField = { tag: 77_064, data: new Uint8Array(0) };
