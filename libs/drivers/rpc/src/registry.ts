import { implementationOf, type Implementation, type ServiceDefinition } from "./method";
import { PeerStates } from "./peer-states";
import type { Service, ServiceRegistry } from "./service";
import type { StreamAcceptor } from "./streams/stream";

/** A service that a node offers. */
export interface OfferedService {
  readonly definition: ServiceDefinition;
  readonly implementation: Implementation;
}

/** The registry, with the methods for the process that holds it. */
export interface LocalServices extends ServiceRegistry {
  /** The implementation, or undefined if this node does not offer the service (yet). */
  implementation<D extends ServiceDefinition>(definition: D): Service<D> | undefined;
  /** Calls `listener` for each offered service, now and later. */
  onOffer(listener: (offered: OfferedService) => void): void;
  /** The states of the callers of this node; the server updates them. */
  readonly callers: PeerStates;
  /** Undefined until a broker offers replication streams. */
  readonly streamAcceptor: StreamAcceptor | undefined;
}

/** The services of one node. Each node of a process has its own. */
export function createServiceRegistry(): LocalServices {
  const services = new Map<string, OfferedService>();
  const listeners: ((offered: OfferedService) => void)[] = [];
  const callers = new PeerStates();
  let streamAcceptor: StreamAcceptor | undefined;
  return {
    callers,
    get streamAcceptor() {
      return streamAcceptor;
    },
    offerStreams: (accept) => void (streamAcceptor = accept),
    onCaller: (listener) => callers.listen(listener),
    offer(definition, implementation) {
      if (services.has(definition.fullName)) throw new Error(`${definition.fullName} is offered twice by one node`);
      const offered = { definition, implementation: implementationOf(implementation) };
      services.set(definition.fullName, offered);
      for (const listener of listeners) listener(offered);
    },
    implementation<D extends ServiceDefinition>(definition: D) {
      return services.get(definition.fullName)?.implementation as unknown as Service<D> | undefined;
    },
    onOffer(listener) {
      listeners.push(listener);
      for (const offered of services.values()) listener(offered);
    },
  };
}
