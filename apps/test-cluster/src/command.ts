import { Command, CommanderError, InvalidArgumentError } from "commander";
import { formatAddress, nearestName, splitAddress } from "@moldau/base";
import { testkit } from "@moldau/cluster-api";
import type { TestClusterOptions } from "@moldau/testkit";
import { addOperationCommands } from "./flags/operation-commands";
import { addFlags } from "./flags/schema-flags";
import { type Launch, runCluster } from "./run-cluster";
import { UsageError } from "./usage-error";

/** The ports with `--host`, which a container must know in advance. They are those of `moldau up`. */
const KAFKA_PORT = 9092;
const API_PORT = 9644;
const NODES_MAX = 99;

const DESCRIPTION = `Runs a cluster for tests, with free ports, temporary data, and an HTTP API that injects faults. It prints its addresses as one line of JSON, and cleans up when its parent process ends or its input closes.

With -- COMMAND, it runs that command with the addresses in MOLDAU_BOOTSTRAP and MOLDAU_TEST_CLUSTER instead, and exits with its status. The commands below call the API of a running test cluster.`;

const EXAMPLES = `
Examples:
  moldau test-cluster -- pytest                            # a cluster for one test run
  moldau test-cluster --mode split --brokers 3 -- go test  # nodes that a test can kill
  moldau test-cluster --host 0.0.0.0 --brokers 3           # in a container: ports 9092 to 9094, and 9644
  moldau test-cluster fail-requests --api Produce --error NOT_ENOUGH_REPLICAS`;

/** Runs `moldau test-cluster`, and resolves to its exit status. Rejects with a `UsageError` for a wrong command line. */
export async function testClusterCommand(args: readonly string[]): Promise<number> {
  const program = definition();
  const names = program.commands.map((command) => command.name());
  const [first = "-"] = args;
  // Without a subcommand, the command starts a cluster. The arguments after -- are then the program to run.
  const isStart = first.startsWith("-");
  if (!isStart && !names.includes(first)) throw unknownCommand(first, names);
  const end = isStart && args.includes("--") ? args.indexOf("--") : args.length;
  if (end === args.length - 1) throw new UsageError("-- needs a command after it, such as: -- pytest");
  if (isStart) program.hook("preSubcommand", (_, operation) => rejectOptionsBefore(operation));
  let status = 0;
  program.action(async () => void (status = await runCluster(launchOf(program, args.slice(end + 1)))));
  try {
    await program.parseAsync(args.slice(0, end), { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return 0;
    const message = error.message.replace(/^error: |\.$/g, "").replaceAll("\n", " ");
    throw new UsageError(`${message}; see moldau test-cluster ${isStart ? "" : `${first} `}--help`);
  }
  return status;
}

function definition(): Command {
  const program = new Command("moldau test-cluster")
    .usage("[options] [-- COMMAND...]")
    .description(DESCRIPTION)
    .enablePositionalOptions()
    .exitOverride()
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .configureOutput({ writeErr: () => undefined, outputError: () => undefined })
    .option(
      "--host <address>",
      `Accepts connections at this address, without authentication: the API at port ${API_PORT}, the brokers from ${KAFKA_PORT} on, and the services at their usual ports. Default: only loopback, with free ports.`,
    )
    .option("--api-port <port>", "Another port for the API.", parsePort)
    .option("--name <host>", "A public DNS name by which tests reach the API, such as that of a remote Docker host.")
    .addHelpText("after", EXAMPLES);
  addFlags(program, testkit.options, Object.keys(testkit.options.properties!));
  addOperationCommands(program);
  return program;
}

function launchOf(program: Command, command: readonly string[]): Launch {
  const {
    host,
    apiPort,
    name: publicName,
    ...options
  } = program.opts<TestClusterOptions & { host?: string; apiPort?: number; name?: string }>();
  for (const name of ["brokers", "coordinators", "gateways"] as const) {
    const count = options[name] ?? 1;
    if (count < 1 || count > NODES_MAX) throw new UsageError(`--${name} must be from 1 to ${NODES_MAX}`);
  }
  const names = [publicName ?? [], (options.externalAddresses ?? []).map((each) => splitAddress(each).host)].flat();
  if (host === undefined) return { options, api: { host: "127.0.0.1", port: apiPort ?? 0, names }, command };
  return {
    options: { externalListener: formatAddress(host, KAFKA_PORT), ...options },
    api: { host, port: apiPort ?? API_PORT, names },
    servicesHost: host,
    command,
  };
}

function parsePort(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) > 65_535) throw new InvalidArgumentError("Expected a port from 0 to 65535.");
  return Number(text);
}

function rejectOptionsBefore(operation: Command): never {
  const name = operation.name();
  throw new UsageError(
    `${name} calls a running cluster, and takes no options before it; see moldau test-cluster ${name} --help`,
  );
}

function unknownCommand(word: string, names: readonly string[]): UsageError {
  const nearest = nearestName(word, names);
  const remedy =
    nearest === undefined ? `to run a program, write moldau test-cluster -- ${word}` : `did you mean ${nearest}?`;
  return new UsageError(`unknown command ${word}; ${remedy}`);
}
