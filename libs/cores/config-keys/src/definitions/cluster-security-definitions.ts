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
      "Whether other machines may connect to this node's RPC listener and admin port without a certificate. " +
      "If the node also has a certificate, it accepts both kinds of connections, so that a running cluster can migrate.",
    importance: "high",
  },
  "moldau.cluster.insecure.warning": {
    type: "boolean",
    default: true,
    documentation:
      "Whether a node without a certificate that other machines can reach logs this as a warning. If false, the level is info.",
    importance: "low",
  },
} as const satisfies KeyDeclarations;
