// What a caller gets with the calls between Moldau's nodes. The probes use the nodes' own client.
import assert from "node:assert/strict";
import { connect } from "node:tls";
import {
  AppendPartition,
  AppendRequest,
  BrokerDefinition,
  ControllerDefinition,
  CoordinatorDefinition,
  KafkaCall,
  NodeDefinition,
  NodeHeartbeatRequest,
  QuorumDefinition,
  ReadPartition,
  ReadRequest,
  RegisterNodeRequest,
} from "@moldau/contracts";
import { REGISTERED_LEVELS } from "@moldau/metadata";
import { ApiKey, apis, Reader, Writer } from "@moldau/protocol";
import { type ListenerCredentials, noContext, PeerUnavailable, RemoteError } from "@moldau/rpc";
import { saslClient } from "@moldau/sasl";
import { ROLES_PROTOCOL } from "../../../libs/drivers/rpc/src/access/greeting";
import { Link } from "../../../libs/drivers/rpc/src/link";
import type { Capability } from "./comparison";
import { CLUSTER_ID, HOST } from "./files";
import {
  type AdminProbe,
  adminProbes,
  hasSecret,
  newBatch,
  newNodeId,
  newUuid,
  type Prober,
  RESPONSE_MS,
  type Target,
} from "./probe";

const BYTES_MAX = 1_000_000;
const CONSUMER = -1;

/** A message with these fields, and the defaults of the others. */
const message = <T>(type: { decode(bytes: Uint8Array): T }, fields: NoInfer<Partial<T>>): T => ({
  ...type.decode(new Uint8Array()),
  ...fields,
});

type Probe = (link: Link, target: Target) => Promise<boolean>;

const probes: readonly (readonly [name: string, Capability, Probe])[] = [
  ["Controller.registerNode", "joins", registers],
  ["Broker.read", "reads records", reads],
  ["a replication stream", "reads records", opensStream],
  ["Broker.append", "writes records", appends],
  ["Node.describe", "reads metadata", describesNode],
  ["Coordinator.handle", "reads metadata", listsGroups],
  ["Controller.watchMetadata", "reads the metadata log", watchesMetadata],
  ["Quorum.inspectVoter", "joins", inspectsVoter],
  // These requests succeed with and without an authorizer.
  ...adminProbes
    .filter(({ key }) => key === ApiKey.CreateTopics || key === ApiKey.AlterUserScramCredentials)
    .map((probe) => [`Controller.handle ${apis.get(probe.key)!.name}`, probe.capability, forwards(probe)] as const),
];

export const nodeProbeNames = probes.map(([name]) => name);

export const probeAsMoldauNode: Prober = async (target, onGain) => {
  if (await isTakenForClient(target)) return;
  for (const [name, capability, run] of probes) if (await succeeds(name, run, target)) onGain(capability, name);
};

/** A link delays new connections after a failure, so each attempt has its own. */
async function succeeds(name: string, run: Probe, target: Target): Promise<boolean> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(new Error(`${name} has neither succeeded nor failed`)), RESPONSE_MS);
  try {
    for (;;) {
      const link = linkTo(target);
      try {
        return await Promise.race([run(link, target), late.promise]);
      } catch (error) {
        if (!(error instanceof PeerUnavailable || error instanceof RemoteError)) throw error;
        // A link gives up on a controller after 1.5 s, which is no rejection on a busy machine.
        if (!error.message.includes("no connection within")) return false;
      } finally {
        link.close();
      }
    }
  } finally {
    clearTimeout(timer);
  }
}

/** A TLS port for clients ignores the nodes' protocol (ALPN) and waits for a Kafka request, while a link would wait for a greeting. */
async function isTakenForClient({ port, route: { secureContext } }: Target): Promise<boolean> {
  if (!secureContext) return false;
  const socket = connect({ host: HOST, port, secureContext, ALPNProtocols: [ROLES_PROTOCOL] });
  return new Promise<boolean>((resolve) => {
    socket.on("secureConnect", () => resolve(!socket.alpnProtocol)).on("error", () => resolve(false));
  }).finally(() => socket.destroy());
}

function linkTo({ port, route: { secureContext, login }, brokerIds }: Target): Link {
  const credentials: ListenerCredentials = {
    tls: secureContext && { stores: { context: secureContext, trustsNamesake: () => false }, checksHostName: false },
    login: login && (() => saslClient(login, newUuid())),
  };
  // A leader accepts the stream of a follower only.
  const options = { nodeId: brokerIds.at(-1)!, connectTimeoutMs: 2 * RESPONSE_MS };
  return new Link({ host: HOST, port }, options, { credentials, onState: () => undefined });
}

async function reads(link: Link, { topicId, brokerIds }: Target) {
  const start = { topicId, currentLeaderEpoch: -1, lastFetchedEpoch: -1, maxBytes: BYTES_MAX };
  const partitions = brokerIds.map((_, partition) => message(ReadPartition, { ...start, partition }));
  const request = message(ReadRequest, { replicaId: CONSUMER, maxBytes: BYTES_MAX, partitions });
  const reply = await link.service(BrokerDefinition).read(request, noContext);
  return reply.partitions.some(({ records }) => records.some(hasSecret));
}

/** The leader's first message confirms that it will push the batches which the follower asks for. */
function opensStream(link: Link) {
  return new Promise<boolean>((resolve) => {
    link.openStream({ onMessage: () => resolve(true), onClose: () => resolve(false) });
  });
}

async function appends(link: Link, { topicId, brokerIds }: Target) {
  const epochs = { leaderEpoch: -1, ownerEpoch: -1 };
  const partitions = brokerIds.map((_, partition) =>
    message(AppendPartition, { topicId, partition, ...epochs, records: newBatch() }),
  );
  const request = message(AppendRequest, { acks: 1, timeoutMs: RESPONSE_MS, produceVersion: 9, partitions });
  const reply = await link.service(BrokerDefinition).append(request, noContext);
  return reply.partitions.some(({ errorCode }) => errorCode === 0);
}

async function describesNode(link: Link) {
  return (await link.service(NodeDefinition).describe({}, noContext)).given.length > 0;
}

async function listsGroups(link: Link) {
  const call = callAsAdmin(ApiKey.ListGroups, 4, {});
  return (await link.service(CoordinatorDefinition).handle(call, noContext)).body.length > 0;
}

async function watchesMetadata(link: Link) {
  const request = { nodeId: newNodeId(), fromOffset: 0, clusterId: CLUSTER_ID };
  for await (const update of link.service(ControllerDefinition).watchMetadata(request, noContext)) {
    if (update.records.length > 0) return true;
  }
  return false;
}

/** The caller poses as a node of release 0.7, which expects records at a controller's port. That must not open the port. */
async function registers(link: Link, { unusedPort }: Target) {
  const [controller, nodeId] = [link.service(ControllerDefinition), newNodeId()];
  const request = message(RegisterNodeRequest, {
    nodeId,
    clusterId: CLUSTER_ID,
    incarnationId: newUuid(),
    roles: ["gateway"],
    endpoints: [{ name: "RPC", host: HOST, port: unusedPort, securityProtocol: 0 }],
    previousNodeEpoch: -1,
    ...REGISTERED_LEVELS,
  });
  const { errorCode, nodeEpoch } = await controller.registerNode(request, noContext);
  if (errorCode !== 0) return false;
  const caughtUp = { metadataOffset: nodeEpoch, metadataEpoch: 0 };
  await controller.heartbeat(message(NodeHeartbeatRequest, { nodeId, nodeEpoch, ...caughtUp }), noContext);
  return true;
}

async function inspectsVoter(link: Link) {
  assert((await link.service(QuorumDefinition).inspectVoter({}, noContext)).nodeId > 0);
  return true;
}

function forwards(probe: AdminProbe): Probe {
  return async (link) => {
    const call = callAsAdmin(probe.key, probe.version, probe.body());
    const { body } = await link.service(ControllerDefinition).handle(call, noContext);
    return (
      body.length > 0 && probe.succeeded(apis.get(probe.key)!.readResponse(new Reader(body), probe.version) as never)
    );
  };
}

/** A gateway states which user has sent a request, so a caller that passes for a gateway can name a super user. */
function callAsAdmin(apiKey: number, apiVersion: number, request: object) {
  const writer = new Writer();
  apis.get(apiKey)!.writeRequest(writer, request, apiVersion);
  const client = { principal: "User:admin", clientHost: HOST, listener: "BROKER", targetNodeId: -1 };
  return message(KafkaCall, { apiKey, apiVersion, ...client, body: writer.toBytes() });
}
