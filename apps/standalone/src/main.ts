import { randomBytes } from "node:crypto";
import { randomUuid } from "@moldau/base";
import { runMain, systemEnvironment, UsageError } from "@moldau/host";
import { dumpCommand, importCommand, storageCommand } from "@moldau/offline";
import { readQuorumFile, seedQuorum } from "@moldau/roles-controller";
import { allRoles } from "./all-roles";
import { certCommand } from "./cert/cert-command";
import { withInitialTopics } from "./initial-topics/in-server";
import { bucketCommand } from "./offline/bucket-command";
import { tolerateClosedOutput } from "./offline/closed-output";
import { logCommand } from "./offline/log-command";
import { recoverQuorumCommand } from "./offline/recover-quorum-command";
import { serverProcesses } from "./server/server-processes";
import { downCommand } from "./up/background/down-command";
import { statusCommand } from "./up/background/status-command";
import { completeFlags } from "./up/complete-flags";
import { upCommand } from "./up/up-command";

runMain("moldau", () => {
  const [command, ...args] = process.argv.slice(2);
  tolerateClosedOutput(command ?? "");
  switch (command) {
    case "up":
      return upCommand(args);
    case "status":
      return statusCommand(args);
    case "down":
      return downCommand(args);
    case "__complete":
      return Promise.resolve(void process.stdout.write(completeFlags(args.slice(1))));
    case "server":
      return serverProcesses(args, {
        program: "moldau server",
        roles: allRoles.map(withInitialTopics),
        defaultRoles: [],
        console: () => import("@moldau/console"),
      });
    case "import":
      return importCommand(args, {
        out: process.stdout,
        err: process.stderr,
        random: { next: () => randomBytes(6).readUIntBE(0, 6) / 2 ** 48 },
        nowMs: () => performance.now(),
        seedQuorum,
      });
    case "init":
      return import("./init/init-command.js").then(({ initCommand }) => initCommand(args));
    case "cert":
      return certCommand(args);
    case "log":
      return logCommand(args);
    case "bucket":
      return bucketCommand(args);
    case "recover-quorum":
      return recoverQuorumCommand(args);
    case "kafka-dump-log":
      return dumpCommand(args, "moldau kafka-dump-log", { out: process.stdout, err: process.stderr, readQuorumFile });
    case "kafka-storage":
      return storageCommand(args, {
        out: process.stdout,
        err: process.stderr,
        newUuid: () => randomUuid(systemEnvironment.random),
        randomBytes,
        nowMs: () => Date.now(),
      });
    default:
      throw new UsageError(
        `${command ?? "(nothing)"}: unknown command; this program has up, status, down, init, server, cert, import, log, bucket, recover-quorum, kafka-dump-log and kafka-storage; see moldau --help`,
      );
  }
});
