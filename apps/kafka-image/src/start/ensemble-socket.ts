// Carries the announcements of an ensemble as UDP broadcasts in the container's networks.
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { type Announcement, type Ensemble, isLocal } from "../decide/ensemble";
import { broadcastAddress, type Interface } from "../decide/location";

/** ZooKeeper uses this port only for TCP. */
const PORT = 2181;
const LOOPBACK_BROADCAST = "127.255.255.255";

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
  // A lost message is repeated.
  socket.on("error", () => undefined);
  socket.on("message", (bytes) => {
    const message = parseMessage(bytes.toString());
    if (message?.ensemble.some((server) => ensemble.includes(server))) receive(message.from);
  });
  return {
    send(from) {
      const text = JSON.stringify({ ensemble, from } satisfies Message);
      const outer = isLocal(ensemble) ? [] : outerInterfaces().map(broadcastAddress);
      for (const address of outer.length > 0 ? outer : [LOOPBACK_BROADCAST]) socket.send(text, PORT, address);
    },
    close: () => void socket.close(),
  };
}

/** Returns undefined for anything but a well-formed message. */
export function parseMessage(text: string): Message | undefined {
  try {
    const message = JSON.parse(text) as Message;
    const { ensemble, from = { token: "" } } = message;
    const { token, nodeId = 0, cluster = { id: "", address: "none:0" }, location = { networks: [] } } = from;
    const texts: unknown[] = [token, cluster.id, cluster.address, ...ensemble.values(), ...location.networks.values()];
    const hasTypes = Number.isSafeInteger(nodeId) && texts.every((each) => typeof each === "string");
    return hasTypes && /^[^\s,@]+:\d+$/.test(cluster.address) ? message : undefined;
  } catch {
    return undefined;
  }
}

export function outerInterfaces(): Interface[] {
  const own = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return own.filter(({ family, internal }) => family === "IPv4" && !internal);
}
