// Parses the header with which a load balancer names its client at the start of a connection. Version 1 is a line such as
// `PROXY TCP4 SOURCE DESTINATION SOURCE_PORT DESTINATION_PORT`, and version 2 is binary. Source: HAProxy's "The PROXY protocol,
// Versions 1 & 2".

import { isIP, SocketAddress } from "node:net";
import { type ClientAddress, remoteAddressOf } from "../remote-address";

/** What the first bytes of a connection are. A header has no client if the balancer has connected for itself, as in a health check. */
export type ProxyHeader =
  | { readonly kind: "absent" | "incomplete" }
  | { readonly kind: "invalid"; readonly problem: string }
  | { readonly kind: "complete"; readonly length: number; readonly client: ClientAddress | undefined };

const V1_SIGNATURE = Buffer.from("PROXY ");
const V1_BYTES_MAX = 107;
const V2_SIGNATURE = Buffer.from("\r\n\r\n\0\r\nQUIT\n");
const V2_FIXED_BYTES = 16;
/** Leaves room for the extensions that balancers add, which are skipped. */
const V2_BYTES_MAX = 16 * 1024;
const V2_LOCAL = 0x20;
const V2_PROXY = 0x21;
/** The length of an address by family and transport: TCP over IPv4, TCP over IPv6, unspecified, and a Unix stream. */
const V2_ADDRESS_BYTES: Readonly<Record<number, number>> = { 0x11: 4, 0x21: 16, 0x00: 0, 0x31: 0 };

const incomplete: ProxyHeader = { kind: "incomplete" };

/** The first byte decides whether there is a header: TLS begins with another one, and so does a Kafka request below 208 MiB. */
export function parseProxyHeader(bytes: Buffer): ProxyHeader {
  const signature = [V1_SIGNATURE, V2_SIGNATURE].find((each) => each[0] === bytes[0]);
  if (signature === undefined) return { kind: "absent" };
  if (!agrees(bytes, signature)) return invalid("its signature is wrong");
  return signature === V1_SIGNATURE ? parseText(bytes) : parseBinary(bytes);
}

/** The reason for rejecting a connection that begins with a header where none is expected; undefined for other bytes. */
export function unexpectedProxyHeader(first: Uint8Array): string | undefined {
  if (first.length < 4 || !(agrees(first, V1_SIGNATURE) || agrees(first, V2_SIGNATURE))) return undefined;
  return (
    "an unexpected PROXY protocol header: if the sender is a load balancer, " +
    "check moldau.proxy.protocol.addresses and moldau.proxy.protocol.listeners"
  );
}

function agrees(bytes: Uint8Array, signature: Buffer): boolean {
  return signature.subarray(0, bytes.length).equals(bytes.subarray(0, signature.length));
}

function parseText(bytes: Buffer): ProxyHeader {
  const end = bytes.subarray(0, V1_BYTES_MAX).indexOf("\r\n");
  if (end < 0) return bytes.length < V1_BYTES_MAX ? incomplete : invalid(`it is longer than ${V1_BYTES_MAX} bytes`);
  const length = end + 2;
  const [, protocol, source = "", destination = "", ...ports] = bytes.toString("latin1", 0, end).split(" ");
  if (protocol === "UNKNOWN") return { kind: "complete", length, client: undefined };
  if (protocol !== "TCP4" && protocol !== "TCP6") return invalid("its protocol is not TCP4, TCP6 or UNKNOWN");
  const isAddress = (text: string) => `TCP${isIP(text)}` === protocol && !text.includes("%");
  if (!isAddress(source) || !isAddress(destination)) return invalid(`an address does not suit ${protocol}`);
  const isPort = (text: string) => /^\d{1,5}$/.test(text) && Number(text) <= 0xffff;
  if (ports.length !== 2 || !ports.every(isPort)) return invalid("it does not end with two ports");
  return { kind: "complete", length, client: clientAt(source, Number(ports[0])) };
}

/**
 * After the signature of 12 bytes come the version and command (1 byte), the family and transport (1), and the length of the
 * rest (2). The rest begins with the source address, the destination address, and their two ports.
 */
function parseBinary(bytes: Buffer): ProxyHeader {
  if (bytes.length < V2_FIXED_BYTES) return incomplete;
  const command = bytes[12];
  if (command !== V2_LOCAL && command !== V2_PROXY) return invalid("its version or command is unknown");
  const length = V2_FIXED_BYTES + bytes.readUInt16BE(14);
  if (length > V2_BYTES_MAX) return invalid(`it is longer than ${V2_BYTES_MAX} bytes`);
  const addressBytes = command === V2_LOCAL ? 0 : V2_ADDRESS_BYTES[bytes[13]!];
  if (addressBytes === undefined) return invalid("its transport is not TCP");
  if (bytes.length < length) return incomplete;
  if (addressBytes === 0) return { kind: "complete", length, client: undefined };
  const portsAt = V2_FIXED_BYTES + 2 * addressBytes;
  if (length < portsAt + 4) return invalid("it is too short for its addresses");
  const source = bytes.subarray(V2_FIXED_BYTES, V2_FIXED_BYTES + addressBytes);
  const address = addressBytes === 4 ? source.join(".") : source.toString("hex").replace(/.{4}(?!$)/g, "$&:");
  return { kind: "complete", length, client: clientAt(address, bytes.readUInt16BE(portsAt)) };
}

/** Writes the address as a socket would, since limits and ACLs compare text. */
function clientAt(address: string, port: number): ClientAddress {
  const remoteAddress = isIP(address) === 6 ? new SocketAddress({ address, family: "ipv6" }).address : address;
  return { address: remoteAddressOf({ remoteAddress }), port };
}

function invalid(problem: string): ProxyHeader {
  return { kind: "invalid", problem };
}
