import {
  BrokerDefinition,
  ControllerDefinition,
  CoordinatorDefinition,
  NodeDefinition,
  QuorumDefinition,
} from "@moldau/contracts";
import {
  type CallContext,
  implementationOf,
  type Peers,
  type Service,
  type ServiceDefinition,
  serviceOf,
} from "@moldau/rpc";

/**
 * For tests in one process: encodes and decodes every message, as between processes. So messages that cannot be serialized fail,
 * and roles cannot share objects.
 */
export function withSerialization(peers: Peers): Peers {
  const controller = wired(ControllerDefinition, () => peers.controller());
  return {
    broker: (nodeId) => wired(BrokerDefinition, () => peers.broker(nodeId)),
    coordinator: (nodeId) => wired(CoordinatorDefinition, () => peers.coordinator(nodeId)),
    quorum: (nodeId) => wired(QuorumDefinition, () => peers.quorum(nodeId)),
    node: (nodeId) => wired(NodeDefinition, () => peers.node(nodeId)),
    controller: () => controller,
    openStream: peers.openStream,
    probe: (nodeId, address, timeoutMs) => peers.probe(nodeId, address, timeoutMs),
    onPeer: (listener) => peers.onPeer(listener),
    learnControllers: (controllers) => peers.learnControllers?.(controllers),
  };
}

function wired<D extends ServiceDefinition>(definition: D, target: () => Service<D>): Service<D> {
  return serviceOf(definition, (method) => {
    const there = (message: unknown): unknown => method.request.decode(method.request.encode(message));
    const back = (message: unknown): unknown => method.reply.decode(method.reply.encode(message));
    return method.serverStream
      ? async function* (request, call) {
          const updates = implementationOf(target())[method.key]!(
            there(request),
            asRemoteCall(call),
          ) as AsyncIterable<unknown>;
          for await (const update of updates) yield back(update);
        }
      : async (request, call) =>
          back(await implementationOf(target())[method.key]!(there(request), asRemoteCall(call)));
  });
}

/** As in a call from another process without a bulk lane, ranges of files are not accepted. */
function asRemoteCall(call: CallContext): CallContext {
  return call.acceptsFileRanges === undefined ? call : Object.assign({}, call, { acceptsFileRanges: false });
}
