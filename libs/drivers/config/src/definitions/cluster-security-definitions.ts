import { define, type ConfigDefinition } from "./definition";

/** Keys about the connections between the processes of a cluster. */
export const clusterSecurityRows: readonly ConfigDefinition[] = [
  define(
    "string",
    "moldau.cluster.certificates",
    "",
    "Folder with this node's certificate for the other roles: tls.crt, tls.key, and ca.crt with the trusted CAs, as created by moldau cert node. Changed files are reloaded.",
    { importance: "high" },
  ),
  define(
    "boolean",
    "moldau.cluster.insecure",
    false,
    "Whether other machines may reach this node's roles and its admin port without a certificate. With certificates too, both are accepted, while a cluster changes over.",
    { importance: "high" },
  ),
];
