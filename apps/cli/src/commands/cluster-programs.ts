import type { Command } from "commander";
import { examples, usageError } from "@moldau/admin-kit";

/**
 * Commands of other programs, which bin/moldau.cjs starts if they come first on the command line. They are declared here
 * for --help and completion; they run only if an option precedes them.
 */
export function clusterPrograms(program: Command): void {
  program
    .command("up")
    .description("run a local cluster: moldau up --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText("after", examples([["moldau up --brokers 3 --split", "run each role in a separate process"]]))
    .action(() => rejectLeadingOptions("up"));
  program
    .command("status")
    .description("show the state and addresses of a local cluster: moldau status --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText("after", examples([["moldau status --output json", "for a script"]]))
    .action(() => rejectLeadingOptions("status"));
  program
    .command("down")
    .description("stop a local cluster: moldau down --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText("after", examples([["moldau down", "after moldau up --detach"]]))
    .action(() => rejectLeadingOptions("down"));
  program
    .command("test-cluster")
    .description("run a cluster for tests in any language, and make it fail: moldau test-cluster --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText("after", examples([["moldau test-cluster -- pytest", "a cluster for one test run"]]))
    .action(() => rejectLeadingOptions("test-cluster"));
  program
    .command("init")
    .description("write a folder for each node of a secured cluster: moldau init --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText(
      "after",
      examples([
        ["moldau init --controllers a,b,c --brokers a,b,c --coordinators a,b --gateways b,c", "three machines"],
      ]),
    )
    .action(() => rejectLeadingOptions("init"));
  program
    .command("server")
    .description("run one process of a deployment: moldau server --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText("after", examples([["moldau server --roles broker --config broker.properties", "a broker"]]))
    .action(() => rejectLeadingOptions("server"));
  program
    .command("cert")
    .description("create, show and renew the certificates of a cluster: moldau cert --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText("after", examples([["moldau cert node 1 --roles broker,gateway", "for moldau.cluster.certificates"]]))
    .action(() => rejectLeadingOptions("cert"));
  program
    .command("import")
    .description("create a data directory from that of an Apache Kafka cluster: moldau import --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText(
      "after",
      examples([["moldau import --kafka-data /var/lib/kafka/data --data-dir ./data", "then: moldau up --data ./data"]]),
    )
    .action(() => rejectLeadingOptions("import"));
  program
    .command("log")
    .description("show the contents of log files: moldau log dump --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText(
      "after",
      examples([["moldau log dump --deep-iteration --files 00000000000000000000.log", "every batch, every record"]]),
    )
    .action(() => rejectLeadingOptions("log"));
  program
    .command("bucket")
    .description("verify or repair the bucket of tiered storage, or preview a restore: moldau bucket --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText(
      "after",
      examples([["moldau bucket preview --config tiering.properties", "where each partition would end"]]),
    )
    .action(() => rejectLeadingOptions("bucket"));
  program
    .command("recover-quorum")
    .description("elect a leader after most controllers have lost their disks: moldau recover-quorum --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText(
      "after",
      examples([["moldau recover-quorum --config node.properties --dry-run", "what would be kept"]]),
    )
    .action(() => rejectLeadingOptions("recover-quorum"));
  program
    .command("kafka-dump-log")
    .description("moldau log dump under Kafka's name")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText(
      "after",
      examples([["moldau kafka-dump-log --offsets-decoder --files 00000000000000000000.log", "committed offsets"]]),
    )
    .action(() => rejectLeadingOptions("kafka-dump-log"));
  program
    .command("kafka-storage")
    .description("prepare a node's directories, with the first users: moldau kafka-storage --help")
    .argument("[options...]")
    .allowUnknownOption()
    .helpOption(false)
    .addHelpText("after", examples([["moldau kafka-storage random-uuid", "an id for a new cluster"]]))
    .action(() => rejectLeadingOptions("kafka-storage"));
}

function rejectLeadingOptions(command: string): never {
  throw usageError(`options come after the command: moldau ${command} --help`);
}
