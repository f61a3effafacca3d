import type { WaitingCalls } from "./waiting-calls";

/** A protocol (assignor) that a member offers. The metadata are opaque to the coordinator. */
export interface MemberProtocol {
  readonly name: string;
  readonly metadata: Uint8Array;
}

/** A member of a classic group. Immutable: a change is a new object in the group's map. */
export interface ClassicMember {
  readonly memberId: string;
  /** `group.instance.id` of a static member (KIP-345). */
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  /** The protocols, in the member's order of preference. */
  readonly protocols: readonly MemberProtocol[];
  readonly assignment: Uint8Array;
  /** The member's first JoinGroup has no response yet, so it cannot send heartbeats. */
  readonly isNew: boolean;
  /** JoinGroup calls that wait for the other members. */
  readonly awaitingJoin: WaitingCalls;
  /** SyncGroup calls that wait for the leader's assignment. */
  readonly awaitingSync: WaitingCalls;
  /** When it joined the current rebalance, to report how long each member took. */
  readonly joinedAtMs: number;
}

export const EMPTY_BYTES = new Uint8Array(0);

/** The member's metadata for a protocol; empty if it does not offer it. */
export function metadataFor(member: ClassicMember, protocolName: string): Uint8Array {
  return metadataOf(member.protocols, protocolName) ?? EMPTY_BYTES;
}

export function offers(member: ClassicMember, protocolName: string): boolean {
  return metadataOf(member.protocols, protocolName) !== undefined;
}

/** Clients offer one to three protocols. A longer list than this gets an index. */
const FEW_PROTOCOLS = 8;
const manyByName = new WeakMap<readonly MemberProtocol[], ReadonlyMap<string, Uint8Array>>();

function metadataOf(protocols: readonly MemberProtocol[], name: string): Uint8Array | undefined {
  if (protocols.length <= FEW_PROTOCOLS) return protocols.find((protocol) => protocol.name === name)?.metadata;
  let byName = manyByName.get(protocols);
  if (byName === undefined) {
    // Of several protocols with the same name, the first one counts.
    byName = new Map(protocols.toReversed().map((protocol) => [protocol.name, protocol.metadata]));
    manyByName.set(protocols, byName);
  }
  return byName.get(name);
}

/** Whether names, metadata and order are the same. */
export function sameProtocols(a: readonly MemberProtocol[], b: readonly MemberProtocol[]): boolean {
  if (a.length !== b.length) return false;
  return a.every((protocol, i) => {
    const other = b[i] as MemberProtocol;
    return protocol.name === other.name && sameBytes(protocol.metadata, other.metadata);
  });
}

export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** `slice` would not copy a Node.js Buffer, which decoded fields may be. */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}

/** Copies the protocols of a request, because their bytes are views of the network buffer, which is reused. */
export function copyProtocols(protocols: readonly { name: string; metadata: Uint8Array }[]): MemberProtocol[] {
  return protocols.map(({ name, metadata }) => ({ name, metadata: copyBytes(metadata) }));
}
