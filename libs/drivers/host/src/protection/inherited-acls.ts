// A cluster that an import or a restore has created enforces its ACLs without an authorizer in any configuration. The ports for
// other nodes are chosen from the configuration alone, and a node can read every topic, so these ACLs must close those ports too.
import { type Config, ConfigError, listenerSecurity } from "@moldau/config";
import { type MetadataImage, storedAclPolicy } from "@moldau/metadata";
import type { PeerGate } from "@moldau/rpc";
import { tlsSettingsOf } from "@moldau/tls";
import { hasAuthorizer, type Protection } from "./decide";

const CAUSE =
  "this cluster enforces the ACLs that it inherited from an import or a restore, so it admits only authenticated nodes";
const REMEDY =
  "Give each node a certificate (moldau cert node, moldau.cluster.certificates), or secure the controller and inter-broker " +
  "listeners with SASL or client certificates and put the nodes' user in super.users. With moldau up, set authorizer.class.name";

/** Whether the cluster's ACLs are in force only because they were inherited. */
export function inheritsAcls(image: MetadataImage): boolean {
  return storedAclPolicy(image)?.isInherited === true;
}

/**
 * Makes a port reject unauthenticated peers while `isInherited()` holds, whatever the ACLs allow them. A node with an authorizer
 * needs no such rule, because its configuration has already decided how its ports are protected.
 */
export function withInheritedAcls(
  gate: PeerGate | undefined,
  config: Config,
  isInherited: () => boolean,
): PeerGate | undefined {
  if (hasAuthorizer(config)) return gate;
  return {
    ...gate,
    admission(peer) {
      const admission = gate?.admission(peer);
      const isAuthenticated = peer.login !== undefined || peer.certificate !== undefined;
      return () => (!isAuthenticated && isInherited() ? `${CAUSE}. ${REMEDY}` : admission?.());
    },
  };
}

/** Returns the error for a controller that needs other processes, but that could admit none of them under inherited ACLs. */
export function lockedOutError(config: Config, { certificates, ports }: Protection): ConfigError | undefined {
  if (hasAuthorizer(config) || certificates !== undefined || ports[0] === undefined) return undefined;
  const { admits, address } = ports[0];
  if (typeof admits !== "string" && admits.listeners.some((name) => mayAuthenticate(config, name))) return undefined;
  return new ConfigError(`${CAUSE}, but its listener ${address.name} cannot authenticate any. ${REMEDY}`);
}

function mayAuthenticate(config: Config, listener: string): boolean {
  const { hasLogins, isEncrypted, read } = listenerSecurity(config, listener);
  return hasLogins || (isEncrypted && tlsSettingsOf(read).clientAuth !== "none");
}
