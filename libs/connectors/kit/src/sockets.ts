// Sockets that connect only to addresses that the worker's operator allows.
import { lookup, type LookupAddress } from "node:dns";
import { isIP, type LookupFunction, Socket } from "node:net";
import { type Access, errorKindOf } from "@moldau/connect";
import { hostOf } from "@moldau/http-client";

/** A `lookup` for sockets that rejects a name if one of its addresses is not allowed. */
export function checkedLookup(access: Access): LookupFunction {
  return (hostname, options, callback) => {
    lookup(hostname, { ...options, all: true }, (error, addresses: LookupAddress[]) => {
      if (error) return callback(error, []);
      try {
        for (const { address } of addresses) access.address(address);
      } catch (rejection) {
        return callback(rejection as Error, []);
      }
      if (options.all) callback(null, addresses);
      else callback(null, addresses[0]!.address, addresses[0]!.family);
    });
  };
}

/** Checks a host that no socket looks up: a literal address, or a name that a proxy resolves. @throws ConfigError */
export function checkHost(access: Access, url: URL): Promise<void> {
  return new Promise((resolve, reject) => {
    // A name that cannot be resolved is reported by the request.
    checkedLookup(access)(hostOf(url), {}, (error) => (error && errorKindOf(error) ? reject(error) : resolve()));
  });
}

/**
 * A socket for a database driver that has no option for a lookup function. `connect()` needs no arguments, and ignores the driver's.
 * @throws ConfigError if the host is an address that is not allowed. For a name, the socket emits that error.
 */
export function checkedSocket(
  access: Access,
  { host, port }: { host: string; port: number },
): Socket & { connect(): Socket } {
  // Node does not look up a literal address.
  if (isIP(host)) access.address(host);
  const socket = new Socket();
  const open = socket.connect.bind(socket);
  const connect = (): Socket => open({ host, port, lookup: checkedLookup(access) });
  // mysql2 passes no host to TLS. Without `_host`, Node would verify an IP address against the name `localhost`.
  // eslint-disable-next-line runtime/no-internals -- Connectors must not depend on the package net.
  return Object.assign(socket, { connect, _host: host });
}
