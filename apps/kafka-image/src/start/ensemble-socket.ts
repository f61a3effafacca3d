// Brokers that were configured for ZooKeeper find each other by UDP broadcast in the container's networks. Those with the same
// `zookeeper.connect` (their ensemble) belong together. Each broadcasts an announcement with its node id and, once it is a
// member of a cluster, that cluster's id and its own address. This file sends and receives these messages, as JSON.
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { type Announcement, type Ensemble, isLocal } from "../decide/ensemble";
import { broadcastAddress, type Interface } from "../decide/location";

/** The broadcasts use ZooKeeper's port number, which is free because ZooKeeper uses only TCP. */
const PORT = 2181;
const LOOPBACK_BROADCAST = "127.255.255.255";
const HOST_AND_PORT = /^[^\s,@]+:\d+$/;

/** A message without an announcement asks the members to announce themselves. */
export interface Message {
  readonly ensemble: Ensemble;
  readonly from?: Announcement;
}

export interface EnsembleSocket {
  send(from?: Announcement): void;
  close(): void;
}

/**
 * Opens the UDP socket on which the brokers announce themselves. The socket does not keep the process alive. `receive` also
 * gets the messages of this process.
 */
export async function openEnsemble(
  ensemble: Ensemble,
  receive: (from: Announcement | undefined) => void,
): Promise<EnsembleSocket> {
  // Containers in the host's network share the port, and each gets every broadcast.
  const socket = createSocket({ type: "udp4", reuseAddr: true }).unref();
  await once(socket.bind(PORT, isLocal(ensemble) ? LOOPBACK_BROADCAST : "0.0.0.0"), "listening");
  socket.setBroadcast(true);
  // Errors are ignored, because the callers repeat their broadcasts.
  socket.on("error", () => undefined);
  socket.on("message", (bytes) => {
    const message = parseMessage(bytes.toString());
    if (message?.ensemble.some((server) => ensemble.includes(server))) receive(message.from);
  });
  return {
    send(from) {
      const text = JSON.stringify({ ensemble, from } satisfies Message);
      for (const address of destinationsOf(ensemble)) socket.send(text, PORT, address);
    },
    close: () => void socket.close(),
  };
}

/** A ZooKeeper on localhost is shared only within this network namespace, so its brokers broadcast on loopback. */
function destinationsOf(ensemble: Ensemble): string[] {
  const addresses = isLocal(ensemble) ? [] : outerInterfaces().map(broadcastAddress);
  return addresses.length > 0 ? addresses : [LOOPBACK_BROADCAST];
}

/** Returns undefined for anything but a well-formed message. Any program in the network can send to the port. */
export function parseMessage(text: string): Message | undefined {
  try {
    const message = JSON.parse(text) as Message;
    const { ensemble, from } = message;
    return areStrings(ensemble) && (from === undefined || isWellFormed(from)) ? message : undefined;
  } catch {
    // The text is not JSON, or has null or another value in place of an object or a list.
    return undefined;
  }
}

function isWellFormed({ token, nodeId, cluster, location }: Announcement): boolean {
  if (typeof token !== "string") return false;
  if (nodeId !== undefined && !Number.isSafeInteger(nodeId)) return false;
  if (location !== undefined && !areStrings(location.networks)) return false;
  if (cluster === undefined) return true;
  return areStrings([cluster.id, cluster.address]) && HOST_AND_PORT.test(cluster.address);
}

function areStrings(list: readonly unknown[]): boolean {
  return Array.isArray(list) && list.every((each) => typeof each === "string");
}

/** The container's IPv4 interfaces, without loopback. */
export function outerInterfaces(): Interface[] {
  const own = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return own.filter(({ family, internal }) => family === "IPv4" && !internal);
}
