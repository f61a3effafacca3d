import { basename, join } from "node:path";
import { roleNames, UsageError } from "@moldau/host";
import { text } from "node:stream/consumers";
import { parseCommand } from "@moldau/offline";
import { TlsError } from "@moldau/tls";
import { Command, InvalidArgumentError, Option } from "commander";
import { ADMIN_FOLDER, readInventory } from "../init/cluster-folder";
import { isJoined, issuedFolders, JOINED_PREFIX, openAuthority, writeCertified } from "./certificate-folder";
import { invite } from "./invite";
import { clientRequest, issueInto, nodeRequest, renew, serverRequest } from "./issue";
import { join as joinCluster } from "./join";
import { kubernetesSecrets } from "./kubernetes-secrets";
import { rotate } from "./rotate";
import { show, table } from "./show";

type RoleName = (typeof roleNames)[number];

/** A node that has joined with a token keeps its private key, so its folder here has only the certificate and the CA. */
const COPY_TO_JOINED = "copy its two files next to the tls.key of that node";

/** The rest of a folder from `moldau init` must not replace the configuration and data of a running node. */
const FILES_OF_INIT = "tls.crt, tls.key and ca.crt";

/** Puts the current certificates into the administrator's profile. Returns false if `moldau init` has not written the folder. */
async function updateProfiles(folder: string): Promise<boolean> {
  const inventory = readInventory(folder);
  if (inventory === undefined) return false;
  (await import("../init/admin-profile.js")).writeProfiles(folder, inventory);
  return true;
}

function wholeNumber(minimum: number, maximum: number) {
  return (text: string): number => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= minimum && value <= maximum) return value;
    throw new InvalidArgumentError(`Expected a whole number from ${minimum} to ${maximum}.`);
  };
}

function rolesOf(text: string): RoleName[] {
  return text.split(",").map((name) => {
    const role = roleNames.find((each) => each === name.trim());
    if (role !== undefined && role !== "monitor") return role;
    throw new InvalidArgumentError(
      `There is no role ${name}. The roles are controller, broker, coordinator and gateway.`,
    );
  });
}

/**
 * Runs `moldau cert`. Its subcommands work on files alone, except for `token` and `join`, with which a new node fetches its
 * certificate over the network. Each subcommand's action only stores its work in `run`, which is awaited after the parsing.
 */
export async function certCommand(args: readonly string[]): Promise<void> {
  let run: (() => Promise<void>) | undefined;
  const say = (text: string): void => void process.stdout.write(`${text}\n`);
  const program = new Command("moldau cert")
    // Inherited by the commands below: errors are thrown, and printed in one place.
    .exitOverride()
    .configureOutput({ writeErr: () => undefined, outputError: () => undefined })
    .description("Creates, shows and renews the certificates of a cluster.")
    .addHelpText(
      "after",
      `
Examples:
  moldau cert node 1 2 3 --roles controller,broker,coordinator,gateway   a directory for each node: moldau.cluster.certificates
  moldau cert server kafka.example 10.0.0.5                              for client listeners: ssl.keystore.location
  moldau cert kubernetes moldau -n kafka | kubectl apply -f -            the Secrets of the Helm chart, without cert-manager
  moldau cert show                                                       all certificates, and when they expire
  moldau cert renew                                                      renew all certificates before they expire`,
    );
  const command = (usage: string, description: string): Command => {
    const [name, ...rest] = usage.split(" ");
    const child = program.command(name!).description(description);
    if (rest.length > 0) child.arguments(rest.join(" "));
    return child;
  };
  const dir = () => new Option("--dir <dir>", "directory of the cluster's certificate authority (CA)").default("certs");
  const days = () =>
    new Option("--days <n>", "validity period of the certificate").argParser(wholeNumber(1, 3650)).default(365);
  const cluster = () => new Option("--cluster <id>", "restrict the certificate to the cluster with this id");
  const host = () => new Option("--host <names...>", "also valid for these host names and addresses");
  const roles = () =>
    new Option("--roles <list>", "the roles of the process, as in process.roles")
      .argParser(rolesOf)
      .makeOptionMandatory();

  command("node <ids...>", "create certificates for the nodes of the cluster, and the CA if there is none")
    .addOption(roles())
    .addOption(dir())
    .addOption(days())
    .addOption(cluster())
    .addOption(host())
    .action((ids: string[], given: IssueOptions & { roles: RoleName[] }) => {
      run = async () => {
        for (const id of ids.map((text) => (text === "any" ? undefined : nodeIdOf(text)))) {
          const identity = { clusterId: given.cluster, roles: given.roles, nodeId: id };
          const name = id === undefined ? `any-${given.roles.join("-")}` : `node-${id}`;
          const folder = await issueInto(given.dir, name, nodeRequest(identity, given.host ?? [], given.days));
          say(`${folder}: copy it to the node, and set moldau.cluster.certificates to it there`);
        }
      };
    });
  command("monitor", "create a certificate for Prometheus and moldau trace, which read the admin ports")
    .addOption(dir())
    .addOption(days())
    .action((given: IssueOptions) => {
      const identity = { clusterId: undefined, roles: ["monitor" as const], nodeId: undefined };
      run = async () => say(await issueInto(given.dir, "monitor", nodeRequest(identity, [], given.days)));
    });
  command("server <names...>", "create a certificate for client listeners, with their host names and addresses")
    .addOption(dir())
    .addOption(days())
    .action((names: string[], given: IssueOptions) => {
      run = async () => say(await issueInto(given.dir, `server-${names[0]}`, serverRequest(names, given.days)));
    });
  command("client <name>", "create a client certificate for listeners with ssl.client.auth")
    .addOption(dir())
    .addOption(days())
    .action((name: string, given: IssueOptions) => {
      const folder = `client-${name.replace(/^CN=/i, "").replace(/[^\w.-]+/g, "-")}`;
      run = async () => say(await issueInto(given.dir, folder, clientRequest(name, given.days)));
    });
  command("kubernetes <release>", "print the Secrets for a release of the Helm chart, creating missing certificates")
    .requiredOption("-n, --namespace <name>", "namespace of the release")
    .option("--cluster-domain <name>", "DNS domain of the Kubernetes cluster", "cluster.local")
    .option("--host <names...>", "host names and addresses for clients outside Kubernetes")
    .option("--pool <names...>", "the names in the chart's gatewayPools")
    .option("--service-per-pod", "add the certificate that the chart's gateway.servicePerPod needs")
    .addOption(dir())
    .addOption(days())
    .action((release: string, given: IssueOptions & { namespace: string; clusterDomain: string; pool?: string[] }) => {
      run = async () => say(await kubernetesSecrets({ ...given, release, hosts: given.host ?? [], pools: given.pool }));
    });
  command("show [paths...]", "show the purpose and expiry of certificates; exit status 1 if any expires soon")
    .addOption(dir())
    .addOption(
      new Option("--within <days>", "number of days that counts as soon").argParser(wholeNumber(0, 3650)).default(14),
    )
    .action((paths: string[], given: { dir: string; within: number }) => {
      run = async () => {
        const rows = show(paths.length > 0 ? paths : [given.dir], Date.now());
        process.stdout.write(table(rows));
        if (rows.some(({ daysLeft }) => daysLeft < given.within)) process.exitCode = 1;
      };
    });
  command(
    "renew [folders...]",
    "issue new keys and certificates with the same names; default: all in the CA's directory",
  )
    .addOption(dir())
    .addOption(days())
    .action((folders: string[], given: IssueOptions) => {
      run = async () => {
        const renewed = folders.length > 0 ? folders : issuedFolders(given.dir);
        await renew(given.dir, renewed, given.days);
        const isOfInit = await updateProfiles(given.dir);
        const copy = `copy ${isOfInit ? FILES_OF_INIT : "it"} to its machine`;
        const isInProfile = (folder: string) => isOfInit && basename(folder) === ADMIN_FOLDER;
        for (const folder of renewed.filter(isInProfile)) say(`${folder}: the profile has its new certificate`);
        for (const folder of renewed.filter((each) => !isInProfile(each)))
          say(`${folder}: ${isJoined(folder) ? COPY_TO_JOINED : copy}; it is loaded without a restart`);
      };
    });
  command("rotate", "replace the CA in three rounds; after each round, copy the directories to the nodes")
    .addOption(dir())
    .action((given: IssueOptions) => {
      run = async () => {
        const { round, did } = await rotate(given.dir);
        const copied = (await updateProfiles(given.dir)) ? `${FILES_OF_INIT} of the nodes` : "the directories";
        say(`round ${round} of 3: ${did}. Copy ${copied} to their machines${round < 3 ? ", then run this again" : ""}`);
        for (const folder of issuedFolders(given.dir).filter(isJoined)) say(`${folder}: ${COPY_TO_JOINED}`);
      };
    });
  command("token <id>", "invite a new node: print a token, and wait until the node has fetched its certificate")
    .addOption(roles())
    .addOption(dir())
    .addOption(days())
    .addOption(cluster())
    .addOption(host())
    .addOption(
      new Option("--listen <host:port>", "the address at which the new node can reach this command").default(
        "127.0.0.1:0",
      ),
    )
    .addOption(new Option("--minutes <n>", "validity period of the token").argParser(wholeNumber(1, 1440)).default(15))
    .action((id: string, given: IssueOptions & { roles: RoleName[]; listen: string; minutes: number }) => {
      run = async () => {
        const at = /^(.+):(\d+)$/.exec(given.listen);
        if (at === null) throw new UsageError(`--listen ${given.listen}: expected host:port, e.g. 10.0.0.5:9645`);
        const name = at[1]!.replace(/^\[|\]$/g, "");
        const identity = { clusterId: given.cluster, roles: given.roles, nodeId: nodeIdOf(id) };
        const authority = await openAuthority(given.dir);
        const folder = join(given.dir, JOINED_PREFIX + identity.nodeId);
        const { token, accepted } = await invite(
          authority,
          nodeRequest(identity, given.host ?? [], given.days),
          { host: name, port: Number(at[2]), advertised: name, minutes: given.minutes },
          (certificate) => writeCertified(folder, { certificate, trusted: authority.certificate }),
        );
        say(`On the new node, within ${given.minutes} minutes:\n\n  echo ${token} | moldau cert join\n`);
        say(`${await accepted} has received its certificate`);
      };
    });
  command("join [token]", "fetch this node's certificate, using a token from moldau cert token on standard input")
    .addOption(new Option("--out <dir>", "directory to create").default(join("certs", "node")))
    .action((given: string | undefined, { out }: { out: string }) => {
      run = async () => {
        // Standard input is the safer source, because other users of the machine can see the arguments of a process.
        const token = given ?? (await text(process.stdin)).trim();
        const { nodeId, roles: granted } = await joinCluster(token, out);
        say(`node.id=${nodeId}\nprocess.roles=${granted.join(",")}\nmoldau.cluster.certificates=${out}`);
      };
    });

  if (!parseCommand(program, args.length === 0 ? ["--help"] : args, (message) => new UsageError(message))) return;
  try {
    await run?.();
  } catch (error) {
    throw error instanceof TlsError || error instanceof RangeError ? new UsageError(error.message) : error;
  }
}

interface IssueOptions {
  dir: string;
  days: number;
  cluster?: string;
  host?: string[];
}

function nodeIdOf(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new UsageError(`${text} is not a node id: give a whole number`);
}
