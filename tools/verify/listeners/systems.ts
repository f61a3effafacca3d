// Formats and starts the nodes of either system from their files.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { classPath } from "../../support/apache-kafka/reference.mjs";
import { Program } from "../../support/cluster";
import { probeAsKafkaPeer } from "./kafka-probes";
import { probeAsMoldauNode } from "./node-probes";
import type { Prober } from "./probe";

export interface System {
  /** Passes each process to `onStarted`, and resolves when all nodes are ready. */
  start(files: readonly string[], formatOptions: string[], onStarted: (program: Program) => void): Promise<void>;
  readonly probers: readonly Prober[];
}

const START_MS = 120_000;

export const apacheKafka: System = {
  async start(files, formatOptions, onStarted) {
    const jvm = ["-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath];
    const program = new Program(spawn("java", [...jvm, "ReferenceNodes", ...files, "--", ...formatOptions]));
    onStarted(program);
    await program.printed(/^ready$/m, START_MS);
  },
  probers: [probeAsKafkaPeer],
};

/** @param command the script of the `moldau` command */
export function moldau(command: string): System {
  return {
    async start(files, formatOptions, onStarted) {
      for (const file of files) {
        const format = Program.node([command, "kafka-storage", "format", "--config", file, ...formatOptions]);
        assert.equal(await format.ended, 0, format.output);
      }
      const nodes = files.map((file) => Program.node([command, "server", file]));
      nodes.forEach(onStarted);
      await Promise.all(nodes.map((node) => node.printed(/"msg":"ready"/, START_MS)));
    },
    probers: [probeAsKafkaPeer, probeAsMoldauNode],
  };
}
