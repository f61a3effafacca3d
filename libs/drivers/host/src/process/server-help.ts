interface ServerProgram {
  readonly program: string;
  readonly roles: readonly { readonly name: string }[];
  readonly defaultRoles: readonly string[];
}

/** The text of `--help`. It is a template, because loading a parser library would slow down each start. */
export function serverHelp({ program, roles, defaultRoles }: ServerProgram): string {
  const otherwise = defaultRoles.length > 0 ? `, else ${defaultRoles.join(",")}` : "";
  const processes = "  --processes N   run N nodes from this file, each in a separate process; auto: one per core\n";
  return `Runs one process of a Moldau deployment.

Usage: ${program} --config FILE [--roles ${roles.map(({ name }) => name).join(",")}] [-o key=value]…

  --config FILE   .properties or YAML file with Kafka's configuration keys, or a node's folder from moldau init;
                  --config may be omitted before it
  --roles LIST    roles of this process; default: process.roles of the file${otherwise}
  -o key=value    one configuration key; overrides the environment (MOLDAU_…, KAFKA_…) and the file
  --strict        fail at startup on unknown or duplicate keys
  --shared-config all roles share this configuration: do not warn about keys that other roles read
${roles.length === 4 ? processes : ""}  -h, --help      print this help

Examples:
  ${program} /var/lib/moldau/broker-1
  ${program} --config broker-1.properties
  ${program} --config node.yaml -o node.id=2 -o log.dirs=/var/lib/moldau
`;
}
