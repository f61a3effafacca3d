import type { Socket } from "node:net";

/** A client's address; that of an IPv4 client in its usual form, also if it came through an IPv6 socket. */
export function remoteAddressOf({ remoteAddress = "" }: Pick<Socket, "remoteAddress">): string {
  return remoteAddress.startsWith("::ffff:") ? remoteAddress.slice("::ffff:".length) : remoteAddress;
}

export interface ClientAddress {
  readonly address: string;
  readonly port: number;
}

const proxiedClients = new WeakMap<Socket, ClientAddress>();

export function setProxiedClient(accepted: Socket, client: ClientAddress): void {
  proxiedClients.set(accepted, client);
}

/** The client that a trusted load balancer has named for an accepted socket, or else the socket's peer. */
export function clientOf(accepted: Socket): ClientAddress {
  return proxiedClients.get(accepted) ?? { address: remoteAddressOf(accepted), port: accepted.remotePort ?? 0 };
}
