import { type RoleName, splitOption, UsageError } from "@moldau/host";
import { parseCommand } from "@moldau/offline";
import { TlsError } from "@moldau/tls";
import { Command } from "commander";
import { parseHosts } from "./hosts";
import { nextSteps } from "./next-steps";
import { ROLES } from "./plan-nodes";
import { writeCluster } from "./write-cluster";

type Flags = Partial<Record<`${RoleName}s` | "names" | "option", string[]>> & { dir: string; profile?: string | false };

const EXAMPLES = `
Hosts are names, IPv4 or IPv6 addresses, separated by commas or spaces. Roles may share a host: each gets a process of its own.
Run the command again to add nodes. It keeps the existing ones and their keys, and updates the profile.

Examples:
  moldau init --controllers c1 c2 c3 --brokers b1 b2 b3 --coordinators k1 k2 --gateways g1 g2   ten machines
  moldau init --controllers a,b,c --brokers a,b,c --coordinators a,b --gateways b,c             three machines
  moldau init --gateways 10.0.0.9                                                               one more gateway
  moldau init --names kafka.example                                                             a load balancer's name
  moldau server cluster/broker-1                                                                start a node`;

/** Runs `moldau init`, which works on files alone. */
export async function initCommand(args: readonly string[]): Promise<void> {
  const command = new Command("moldau init")
    .description(
      "Writes a folder for each node of a cluster with TLS, authentication and ACLs, and the profile of its administrator.",
    )
    .option("--controllers <hosts...>", "hosts that keep the metadata; usually three")
    .option("--brokers <hosts...>", "hosts that store the records; at least three in production")
    .option("--coordinators <hosts...>", "hosts that run groups and transactions; at least two in production")
    .option("--gateways <hosts...>", "hosts to which clients connect; at least two in production")
    .option("--names <names...>", "further names for the gateways' certificates, such as that of a load balancer")
    .option("--dir <dir>", "the cluster's folder", "cluster")
    .option("--profile <name>", "name of the administrator's profile; default: the name of the folder")
    .option("--no-profile", "write the profile only into the folder, as admin/client.properties")
    .option("-o, --option <key=value...>", "a setting of a new cluster, which its controllers pass on")
    .addHelpText("after", EXAMPLES);
  if (!parseCommand(command, args, (message) => new UsageError(message))) return;
  const flags = command.opts<Flags>();
  const hosts = ROLES.flatMap((role) => {
    const typed = flags[`${role}s`];
    return typed === undefined ? [] : [[role, parseHosts(`--${role}s`, typed)] as const];
  });
  if (flags.dir === "") throw new UsageError("--dir is empty; name the cluster's folder");
  try {
    const result = await writeCluster({
      folder: flags.dir,
      hosts: Object.fromEntries(hosts),
      names: flags.names ? parseHosts("--names", flags.names, { allowsWildcard: true }) : [],
      settings: new Map(flags.option?.map(splitOption)),
      profile: flags.profile,
    });
    process.stdout.write(nextSteps(flags.dir, result));
  } catch (error) {
    const isOfFiles = (error as NodeJS.ErrnoException).syscall !== undefined;
    throw error instanceof TlsError || isOfFiles ? new UsageError((error as Error).message) : error;
  }
}
