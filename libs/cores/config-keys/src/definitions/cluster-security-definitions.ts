import type { KeyDeclarations } from "./definition";

/** Keys about the connections between the processes of a cluster. */
export const clusterSecurityRows = {
  "moldau.cluster.certificates": {
    type: "string",
    default: "",
    documentation:
      "Directory with the node certificate, which authenticates this node to other nodes: tls.crt, tls.key, " +
      "and ca.crt with the trusted CAs, as created by moldau cert node. Changed files are reloaded.",
    importance: "high",
  },
  "moldau.cluster.insecure": {
    type: "boolean",
    default: false,
    documentation:
      "Whether anyone may connect to this node's admin port, and to an RPC listener that has a port of its own. If the node also has " +
      "a certificate, it accepts both kinds of connections, so that a running cluster can migrate. It never bypasses the security of " +
      "a listener, and does not open a secured node that is a whole cluster.",
    importance: "high",
  },
} as const satisfies KeyDeclarations;
