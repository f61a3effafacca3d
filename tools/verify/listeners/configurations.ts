// The matrix. Apache Kafka runs each of these configurations, so Moldau must run it too.

export type Mechanism = "PLAIN" | "SCRAM-SHA-256" | "SCRAM-SHA-512";

export interface Security {
  readonly protocol: "PLAINTEXT" | "SSL" | "SASL_PLAINTEXT" | "SASL_SSL";
  readonly mechanism?: Mechanism;
  /** The value of `ssl.client.auth`. */
  readonly clientAuth?: "required" | "requested";
}

/** BROKER is the inter-broker listener. */
export type ListenerName = "CONTROLLER" | "BROKER" | "CLIENT";

export interface Configuration {
  /** The `process.roles` of each node. Node ids count from 1. */
  readonly nodes: readonly ("broker,controller" | "broker" | "controller")[];
  /** Without CLIENT, clients share the inter-broker listener. */
  readonly listeners: { readonly CONTROLLER: Security; readonly BROKER: Security; readonly CLIENT?: Security };
  /** Enables the authorizer. Nodes without credentials work only if ANONYMOUS is a super user, or if everyone is allowed. */
  readonly authorizer?: "strict" | "anonymous is a super user" | "allows everyone";
  readonly isBrief?: boolean;
}

const PLAINTEXT: Security = { protocol: "PLAINTEXT" };
const TLS: Security = { protocol: "SSL" };
const MUTUAL_TLS: Security = { protocol: "SSL", clientAuth: "required" };
const PLAIN: Security = { protocol: "SASL_PLAINTEXT", mechanism: "PLAIN" };
const PLAIN_TLS: Security = { protocol: "SASL_SSL", mechanism: "PLAIN" };
const SCRAM: Security = { protocol: "SASL_PLAINTEXT", mechanism: "SCRAM-SHA-256" };
const SCRAM_TLS: Security = { protocol: "SASL_SSL", mechanism: "SCRAM-SHA-512" };

const COMBINED = "broker,controller";
const SEPARATE = ["controller", "broker", "broker"] as const;

export const configurations: Readonly<Record<string, Configuration>> = {
  plaintext: {
    nodes: [COMBINED, "broker"],
    listeners: { CONTROLLER: PLAINTEXT, BROKER: PLAINTEXT },
  },
  "plaintext-acls-allow-everyone": {
    nodes: [COMBINED, "broker"],
    listeners: { CONTROLLER: PLAINTEXT, BROKER: PLAINTEXT, CLIENT: PLAIN },
    authorizer: "allows everyone",
  },
  "tls-without-client-auth": {
    nodes: [COMBINED, "broker"],
    listeners: { CONTROLLER: TLS, BROKER: TLS, CLIENT: SCRAM_TLS },
  },
  mtls: {
    nodes: [COMBINED, COMBINED, COMBINED],
    listeners: { CONTROLLER: MUTUAL_TLS, BROKER: MUTUAL_TLS },
  },
  "mtls-separate-acls": {
    nodes: SEPARATE,
    listeners: { CONTROLLER: MUTUAL_TLS, BROKER: MUTUAL_TLS },
    authorizer: "strict",
  },
  plain: {
    nodes: [COMBINED, COMBINED],
    listeners: { CONTROLLER: PLAIN, BROKER: PLAIN, CLIENT: PLAIN },
  },
  "plain-acls": {
    nodes: [COMBINED, COMBINED, COMBINED],
    listeners: { CONTROLLER: PLAIN, BROKER: PLAIN },
    authorizer: "strict",
  },
  "sasl-ssl-separate-acls": {
    nodes: SEPARATE,
    listeners: { CONTROLLER: PLAIN_TLS, BROKER: SCRAM_TLS },
    authorizer: "strict",
  },
  "optional-mtls-controller-scram-brokers-acls": {
    nodes: [COMBINED, COMBINED],
    listeners: { CONTROLLER: { protocol: "SSL", clientAuth: "requested" }, BROKER: SCRAM_TLS },
    authorizer: "strict",
    isBrief: true,
  },
  "mtls-controller-plaintext-brokers": {
    nodes: [COMBINED, "broker"],
    listeners: { CONTROLLER: MUTUAL_TLS, BROKER: PLAINTEXT, CLIENT: PLAIN },
  },
  "plaintext-controller-mtls-brokers": {
    nodes: [COMBINED, COMBINED],
    listeners: { CONTROLLER: PLAINTEXT, BROKER: MUTUAL_TLS, CLIENT: SCRAM_TLS },
    isBrief: true,
  },
  "plaintext-controller-scram-brokers-acls": {
    nodes: [COMBINED, "broker"],
    listeners: { CONTROLLER: PLAINTEXT, BROKER: SCRAM },
    authorizer: "anonymous is a super user",
  },
  "plaintext-controller-sasl-ssl-brokers-separate": {
    nodes: SEPARATE,
    listeners: { CONTROLLER: PLAINTEXT, BROKER: PLAIN_TLS },
  },
  "one-node-sasl-acls": {
    nodes: [COMBINED],
    listeners: { CONTROLLER: PLAIN, BROKER: SCRAM },
    authorizer: "strict",
    isBrief: true,
  },
  "one-node-plaintext-brokers-acls": {
    nodes: [COMBINED],
    listeners: { CONTROLLER: PLAIN, BROKER: PLAINTEXT, CLIENT: SCRAM },
    authorizer: "strict",
  },
  "one-node-plaintext-controller-acls": {
    nodes: [COMBINED],
    listeners: { CONTROLLER: PLAINTEXT, BROKER: SCRAM_TLS },
    authorizer: "anonymous is a super user",
  },
};

export function hasTls({ protocol }: Security): boolean {
  return protocol.endsWith("SSL");
}

export function clientListenerOf({ listeners }: Configuration): ListenerName {
  return listeners.CLIENT ? "CLIENT" : "BROKER";
}

export function mechanismsOf({ listeners }: Configuration): Mechanism[] {
  return [...new Set(Object.values(listeners).flatMap(({ mechanism }) => mechanism ?? []))];
}

export function idsOf({ nodes }: Configuration, role: "broker" | "controller"): number[] {
  return nodes.flatMap((roles, index) => (roles.includes(role) ? [index + 1] : []));
}
