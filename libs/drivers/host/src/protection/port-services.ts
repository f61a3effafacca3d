import { ControllerDefinition, NodeDefinition, QuorumDefinition } from "@moldau/contracts";
import { BROKER_PORT_MARKER } from "@moldau/metadata";
import type { MetadataObserver } from "@moldau/metadata-observer";
import { type LocalServices, methodsOf, type OfferedService } from "@moldau/rpc";
import type { NodePort } from "./decide";

type Observer = Pick<MetadataObserver, "image" | "caughtUp" | "subscribe">;

/** The part of a node's services that one of its ports serves. */
export function servicesAt(
  { serves, mayServeEverything }: NodePort,
  services: LocalServices,
  observer: Observer,
): LocalServices {
  if (serves === "everything") return services;
  const hasOlderNode = mayServeEverything ? followOlderNodes(observer) : () => false;
  const servesBroker = () => serves === "broker" || hasOlderNode();
  return {
    ...services,
    get streamAcceptor() {
      return servesBroker() ? services.streamAcceptor : undefined;
    },
    onOffer: (listener) =>
      services.onOffer((offered) => {
        const isOfController = [ControllerDefinition, QuorumDefinition].some((each) => each === offered.definition);
        if (isOfController === (serves === "controller")) listener(offered);
        else if (!isOfController) listener(onlyWhile(servesBroker, offered));
      }),
  };
}

/**
 * Nodes of release 0.7 send all their calls to a combined node's controller listener. Returns a function that tells whether one runs.
 * Only the nodes that the cluster had when this one started count, because a caller at that listener can register further ones.
 */
function followOlderNodes(observer: Observer): () => boolean {
  let known: readonly number[] = [];
  observer.subscribe((_delta, { brokers }) => {
    if (!observer.caughtUp) known = [...brokers.keys()];
  });
  const isOlder = (nodeId: number): boolean => {
    const node = observer.image.brokers.get(nodeId);
    return node?.fenced === false && node.endpoints.has("RPC") && !node.endpoints.has(BROKER_PORT_MARKER);
  };
  return () => known.some(isOlder);
}

function onlyWhile(isServed: () => boolean, { definition, implementation }: OfferedService): OfferedService {
  const methods = methodsOf(definition).map(({ key }): [string, (typeof implementation)[string]] => [
    key,
    (request, call) => {
      // Controllers ask each other for their features, and Kafka's controller listener describes the configuration too.
      if ((definition === NodeDefinition && key === "describe") || isServed())
        return implementation[key]!(request, call);
      throw new Error(`${definition.name}.${key} is served at the inter-broker listener`);
    },
  ]);
  return { definition, implementation: Object.fromEntries(methods) };
}
