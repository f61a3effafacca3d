// `moldau recover-quorum`. A controller that has lost its disk does not vote until it has caught up with a leader, so a quorum
// in which most have lost theirs never elects one. This command reinstates such voters, so that the controller with the most
// complete remaining log can win.
import { setTimeout as delay } from "node:timers/promises";
import { Command, InvalidArgumentError } from "commander";
import { loadConfig } from "@moldau/config";
import { connectAsController, parseVoters, UsageError } from "@moldau/host";
import { OfflineError, parseCommand } from "@moldau/offline";
import { type InspectedQuorum, inspectQuorum, type MajorityRecovery, reinstateVoter } from "@moldau/roles-controller";

const ELECTION_TIMEOUT_MS = 60_000;
const POLL_MS = 500;

interface Flags {
  config: string;
  lost: number[];
  dryRun: boolean;
}

const say = (line: string): void => void process.stdout.write(`${line}\n`);

/** `moldau recover-quorum`. It calls the controllers directly, because a cluster without a leader serves no clients. */
export async function recoverQuorumCommand(args: readonly string[]): Promise<void> {
  const flags = readFlags(args);
  if (flags === undefined) return;
  const config = loadConfig({ file: flags.config, env: process.env });
  const voterIds = parseVoters(config.list("controller.quorum.voters")).map(({ id }) => id);
  const callerNodeId = config.number("node.id");
  if (voterIds.length === 0)
    throw new UsageError(`${flags.config} has no controller.quorum.voters; only a static quorum can be recovered`);
  const nonVoterId = [callerNodeId, ...flags.lost].find((id) => !voterIds.includes(id));
  if (nonVoterId !== undefined)
    throw new UsageError(
      `node ${nonVoterId} is not among controller.quorum.voters; --config and --lost must name controllers`,
    );
  const peers = await connectAsController(config);
  try {
    await recover({ peers, callerNodeId, voterIds }, flags);
  } finally {
    peers.close();
  }
}

async function recover(recovery: MajorityRecovery, { lost, dryRun }: Flags): Promise<void> {
  const inspected = await inspectQuorum(recovery, lost);
  const { plan, statuses } = inspected;
  for (const id of recovery.voterIds) say(`Controller ${id}: ${stateOf(inspected, id)}`);
  if (plan.kind === "has-leader") return say(`Nothing to do: controller ${plan.leaderId} leads the quorum.`);
  if (plan.kind !== "reinstate") throw new OfflineError(obstacleOf(plan));
  if (statuses.some(({ isDynamic }) => isDynamic))
    throw new OfflineError(
      "the quorum is dynamic (kraft.version 1), so only its voters' own disks can vote; restore those disks",
    );
  if (plan.nodeIds.length === 0) say("Enough controllers can vote.");
  else say(`The metadata of controller ${plan.source.nodeId} is kept. Changes that it has not received are lost.`);
  if (dryRun) for (const line of brokerForecast(inspected)) say(line);
  for (const voter of statuses.filter(({ nodeId }) => plan.nodeIds.includes(nodeId))) {
    if (!dryRun && !(await reinstateVoter(recovery, voter)))
      throw new OfflineError(`controller ${voter.nodeId} has changed its disk meanwhile; run the command again`);
    say(`Controller ${voter.nodeId} ${dryRun ? "would vote" : "votes"} again.`);
  }
  if (dryRun) return say("This was a dry run, and nothing was changed.");
  say("Waiting for the election.");
  for (const endMs = performance.now() + ELECTION_TIMEOUT_MS; performance.now() < endMs; await delay(POLL_MS)) {
    const { plan: now } = await inspectQuorum({ ...recovery, voterIds: statuses.map(({ nodeId }) => nodeId) }, []);
    if (now.kind === "has-leader") return say(`Controller ${now.leaderId} leads the quorum.`);
  }
  throw new OfflineError("no controller was elected; check their logs, and that they can reach each other");
}

function brokerForecast({ brokers: { known, stranded } }: InspectedQuorum): string[] {
  const unaffected = known.filter((id) => !stranded.includes(id));
  return [
    ...stranded.map(
      (id) =>
        `Broker ${id} has applied newer metadata. It would exit, and start only with moldau.broker.accept.older.metadata=true.`,
    ),
    ...unaffected.map((id) => `Broker ${id} has applied no newer metadata.`),
    `${known.length === 0 ? "No broker has" : "No other broker has"} called the controllers. Start the stopped brokers to include them in this check.`,
  ];
}

function stateOf({ statuses, failures, plan }: InspectedQuorum, id: number): string {
  const status = statuses.find(({ nodeId }) => nodeId === id);
  if (status === undefined) return `no response (${failures.get(id)})`;
  const log =
    status.lastIndex === 0 ? "no metadata" : `metadata up to offset ${status.lastIndex}, epoch ${status.lastTerm}`;
  if (plan.kind === "different-histories" && status.identity?.hasData)
    return `${log}, history ${status.identity.historyId || "from before release 0.7"}`;
  return status.isRecovering ? `${log}, does not vote` : log;
}

function obstacleOf(plan: Exclude<InspectedQuorum["plan"], { kind: "has-leader" | "reinstate" }>): string {
  switch (plan.kind) {
    case "different-histories":
      return (
        "the controllers' metadata logs are unrelated; restart each controller that runs without its volume on that volume, " +
        "or move the directory __cluster_metadata-0 away on those whose history you give up"
      );
    case "unknown-voters": {
      const ids = plan.nodeIds.join(",");
      return `a controller that does not respond may have newer metadata; start it, or add --lost ${ids} if its disk is lost for good`;
    }
    case "too-few-running":
      return `at least ${plan.majority} controllers must run; start the lost ones with empty directories`;
    case "no-log":
      return "no controller has any metadata; restore a controller's disk, or restore the cluster from a backup or its bucket";
  }
}

function readFlags(args: readonly string[]): Flags | undefined {
  const command = new Command("moldau recover-quorum")
    .description(
      "Lets a static quorum elect a leader after most controllers have lost their disks. The most complete remaining metadata is kept. " +
        "Start all controllers first, the lost ones with empty directories.",
    )
    .requiredOption("-c, --config <file>", "the configuration of any controller, for the voters and its certificate")
    .option("--lost <ids>", "controllers that cannot be started, and whose disks will never return", readIds, [])
    .option("--dry-run", "print the state of each controller and the plan, and change nothing", false)
    .addHelpText("after", "\nExample:\n  moldau recover-quorum --config /etc/moldau/node.properties --dry-run");
  return parseCommand(command, args, (message) => new UsageError(message)) ? command.opts<Flags>() : undefined;
}

function readIds(text: string, before: number[]): number[] {
  if (!/^\d+(,\d+)*$/.test(text)) throw new InvalidArgumentError("Expected node ids, such as 2,3.");
  return [...before, ...text.split(",").map(Number)];
}
