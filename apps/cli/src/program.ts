import { Command } from "commander";
import { addGlobalOptions, createSession, examples, type Session, type Terminal } from "@moldau/admin-kit";
import { MOLDAU_VERSION } from "@moldau/base";
import { captureCommands, connectCommands, viewCopyCommands } from "@moldau/connect-cli";
import { clusterFinalize } from "./commands/cluster-finalize";
import { aclCommands } from "./commands/acl";
import { applyCommands } from "./commands/apply";
import { backupCommands } from "./commands/backup";
import { clientCommands } from "./commands/client-list";
import { clusterHealth } from "./commands/cluster-health";
import { clusterInfo } from "./commands/cluster-info";
import { clusterQuorum } from "./commands/cluster-quorum";
import { clusterReplicas } from "./commands/cluster-replicas";
import { clusterStorage } from "./commands/cluster-storage";
import { clusterUpload } from "./commands/cluster-upload";
import { clusterPrograms } from "./commands/cluster-programs";
import { completion } from "./commands/completion";
import { configCommands } from "./commands/config";
import { connectWorker } from "./commands/connect-worker";
import { consume } from "./commands/consume";
import { doctor } from "./commands/doctor";
import { explain } from "./commands/explain";
import { groupDelete } from "./commands/group-delete";
import { groupDescribe } from "./commands/group-describe";
import { groupJobs } from "./commands/group-jobs";
import { groupList } from "./commands/group-list";
import { groupCreateQueue, groupPauseAndResume } from "./commands/group-queue";
import { groupResetOffsets } from "./commands/group-reset-offsets";
import { groupWatch } from "./commands/group-watch";
import { kafkaToolsCommand } from "./commands/kafka-tools";
import { kafkajsCommands } from "./commands/kafkajs";
import { mirrorCommands } from "./commands/mirror";
import { partitionCommands } from "./commands/partition";
import { policyCommands } from "./commands/policy";
import { profileCommands } from "./commands/profile";
import { produce } from "./commands/produce";
import { query } from "./commands/query";
import { quotaCommands } from "./commands/quota";
import { groupRedrive, topicRedrive } from "./commands/redrive";
import { registry } from "./commands/registry";
import { rest } from "./commands/rest";
import { balancerCommands } from "./commands/balancer";
import { brokerCommands } from "./commands/broker";
import { rebalanceCommands } from "./commands/rebalance";
import { restoreCommand } from "./commands/restore";
import { scheduleCommands } from "./commands/schedule";
import { schemaCommands } from "./commands/schema";
import { sqlCommands } from "./commands/sql";
import { offerCommands } from "./commands/offer";
import { tenantCommands } from "./commands/tenant";
import { top } from "./commands/top";
import { topicAlter } from "./commands/topic-alter";
import { topicCreate } from "./commands/topic-create";
import { topicDelete } from "./commands/topic-delete";
import { topicUndelete } from "./commands/topic-undelete";
import { topicDescribe } from "./commands/topic-describe";
import { topicSkew } from "./commands/topic-skew";
import { topicList } from "./commands/topic-list";
import { topicReassign } from "./commands/topic-reassign";
import { trace } from "./commands/trace";
import { txnAbort } from "./commands/txn-abort";
import { txnDescribe } from "./commands/txn-describe";
import { txnFindHanging } from "./commands/txn-find-hanging";
import { txnList } from "./commands/txn-list";
import { userCommands } from "./commands/user";
import { workloadCommands } from "./commands/workload";

/** The whole command line, ready to parse. Commands load their heavy dependencies only when they run, so that --help is fast. */
export function createProgram(terminal: Terminal): { program: Command; session: Session } {
  const program = new Command("moldau");
  const session = createSession(program, terminal);
  program
    .description("Moldau: a Kafka-compatible streaming cluster, and tools for any Kafka cluster")
    .version(MOLDAU_VERSION, "--version", "print the version")
    .helpOption("-h, --help", "show help")
    .exitOverride()
    .configureHelp({ showGlobalOptions: true })
    // Errors are thrown and printed in one place, as one line.
    .configureOutput({
      writeErr: () => undefined,
      outputError: () => undefined,
      writeOut: (text) => out(terminal, text),
    })
    .addHelpText(
      "after",
      examples([
        ["moldau up", "a cluster on 127.0.0.1:9092"],
        ["moldau topic create orders --partitions 3", "a topic"],
        ["echo hello | moldau produce orders", "write a record"],
        ["moldau consume orders -e", "read all records"],
      ]),
    );
  addGlobalOptions(program, terminal);

  program.commandsGroup("Run a cluster:");
  clusterPrograms(program);
  program.commandsGroup("Use any Kafka cluster:");
  const topic = program.command("topic").description("create, list, describe, alter, move and delete topics");
  for (const add of [
    topicCreate,
    topicList,
    topicDescribe,
    topicSkew,
    topicAlter,
    topicReassign,
    topicRedrive,
    topicDelete,
    topicUndelete,
  ])
    add(topic, session);
  produce(program, session);
  consume(program, session);
  const group = program
    .command("group")
    .description("list, describe, watch, rewind and delete consumer, share and streams groups");
  for (const add of [
    groupList,
    groupDescribe,
    groupWatch,
    groupResetOffsets,
    groupCreateQueue,
    groupPauseAndResume,
    groupJobs,
    groupRedrive,
    groupDelete,
  ])
    add(group, session);
  scheduleCommands(program, session);
  const txn = program.command("txn").description("list, describe and abort transactions, find hanging ones");
  for (const add of [txnList, txnDescribe, txnAbort, txnFindHanging]) add(txn, session);
  const cluster = program.command("cluster").description("show the nodes, health and quorum of a cluster");
  for (const add of [
    clusterInfo,
    clusterHealth,
    clusterReplicas,
    clusterStorage,
    clusterUpload,
    clusterQuorum,
    clusterFinalize,
  ])
    add(cluster, session);
  const partition = program
    .command("partition")
    .description("list partitions, elect leaders, change the number of replicas");
  partitionCommands(partition, session);
  const config = program.command("config").description("show and change configurations of topics, brokers, groups, …");
  configCommands(config, session);
  const quota = program.command("quota").description("set and list client quotas");
  quotaCommands(quota, session);
  const user = program.command("user").description("create, list and delete SCRAM users");
  userCommands(user, session);
  const acl = program.command("acl").description("add, list and remove ACLs");
  aclCommands(acl, session);
  tenantCommands(program, session);
  offerCommands(program, session);
  policyCommands(program, session);
  const rebalance = program.command("rebalance").description("balance replicas, leaders and bytes between brokers");
  rebalanceCommands(rebalance, session);
  balancerCommands(program, session);
  brokerCommands(program, session);
  applyCommands(program, session);
  backupCommands(program, session);
  restoreCommand(program, session);
  mirrorCommands(program, session);
  workloadCommands(program, session);
  clientCommands(program, session);
  top(program, session);
  doctor(program, session);
  explain(program, session);
  trace(program, session);
  const schema = program
    .command("schema")
    .description("list, show, register, check, compare and delete schemas of a registry");
  schemaCommands(schema, session);
  registry(program, session);
  rest(program, session);
  sqlCommands(program, session);
  query(program, session);
  captureCommands(program, session);
  viewCopyCommands(program, session);
  connectWorker(connectCommands(program, session), session);
  kafkaToolsCommand(program, session);
  program.commandsGroup("Other:");
  const profile = program
    .command("profile")
    .description("save connection settings, including credentials and certificates");
  profileCommands(profile, session);
  kafkajsCommands(program, session);
  completion(program, session);
  program.helpCommand("help [command]", "show help for a command");
  topic.addHelpText(
    "after",
    examples([["moldau topic create orders --partitions 3", "more: moldau topic create --help"]]),
  );
  group.addHelpText("after", examples([["moldau group describe billing", "assignments and lag"]]));
  txn.addHelpText("after", examples([["moldau txn find-hanging", "what blocks read_committed consumers"]]));
  partition.addHelpText("after", examples([["moldau partition set-replication 3 orders --wait", "more replicas"]]));
  config.addHelpText(
    "after",
    examples([["moldau config describe topic orders", "values that differ from the defaults"]]),
  );
  quota.addHelpText(
    "after",
    examples([["moldau quota set --client-id batch producer_byte_rate=10000000", "10 MB/s to each broker"]]),
  );
  user.addHelpText("after", examples([["moldau user create alice", "prompts for the password"]]));
  acl.addHelpText("after", examples([["moldau acl list --topic orders", "the ACLs that apply to the topic"]]));
  profile.addHelpText(
    "after",
    examples([
      ["moldau profile save prod --bootstrap kafka:9093 --user alice --ca ca.pem", "more: moldau profile save --help"],
    ]),
  );
  schema.addHelpText(
    "after",
    examples([["moldau schema check orders-value order.avsc", "check a schema before registering it"]]),
  );
  rebalance.addHelpText("after", examples([["moldau rebalance plan --remove 3", "show what would move"]]));
  cluster.addHelpText("after", examples([["moldau cluster health", "exit status 1 unless healthy"]]));
  return { program, session };
}

function out(terminal: Terminal, text: string): void {
  void terminal.output.write(text);
}
