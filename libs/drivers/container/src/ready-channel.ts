// The start script of an image loads a server as a bundle of its own, so the two share no module. Node's channels are found by name.
import { channel, subscribe } from "node:diagnostics_channel";

const NAME = "moldau:ready";

/** Reports to this process that its server is ready. */
export function announceReady(): void {
  channel(NAME).publish({});
}

export function onReady(listener: () => void): void {
  subscribe(NAME, listener);
}
