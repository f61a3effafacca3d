import { seesOwnRegistration } from "@moldau/host";
import type { Gateway } from "../gateway";

/** Delays requests until the gateway can serve them. */
export interface StartupGate {
  /** Never becomes false again. */
  readonly isOpen: boolean;
  /** Resolves when the gate is open; rejects if `signal` aborts first. */
  wait(signal: AbortSignal): Promise<void>;
  stop(): void;
}

/**
 * Requests wait until the metadata contain this node's registration since its start, and an address to advertise. Older metadata
 * may say that the cluster has no nodes: librdkafka then forgets the nodes that it knew, and waits forever if one of them was a
 * coordinator. Kafka's brokers do not listen before they are unfenced. This gateway listens at once, because a delayed response
 * reaches a client sooner than a retry after a refused connection; meanwhile only the first frames of a connection are read.
 */
export function startupGate(gateway: Gateway): StartupGate {
  const { observer, nodeId } = gateway.context;
  let isOpen = false;
  const { promise: opened, resolve: open } = Promise.withResolvers<void>();
  const look = (): void => {
    if (isOpen || !seesOwnRegistration(gateway.context)) return;
    if (gateway.image.brokers.get(nodeId)?.fenced !== false || gateway.endpoints.all().length === 0) return;
    isOpen = true;
    open();
    // `subscribe` may call this before it has returned `unsubscribe`.
    queueMicrotask(() => unsubscribe());
  };
  const unsubscribe = observer.subscribe(look);
  return {
    get isOpen() {
      return isOpen;
    },
    async wait(signal) {
      if (isOpen) return;
      await new Promise<void>((resolve, reject) => {
        const ended = (): void => reject(new Error("the client disconnected before the gateway was ready"));
        if (signal.aborted) return ended();
        signal.addEventListener("abort", ended, { once: true });
        void opened.then(() => {
          signal.removeEventListener("abort", ended);
          resolve();
        });
      });
    },
    stop: unsubscribe,
  };
}
