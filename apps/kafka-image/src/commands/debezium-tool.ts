import { parseArgs } from "node:util";
import { toolOfDebezium } from "../decide/debezium";
import { Rejection } from "../decide/given";
import { runMoldau } from "../start/run-moldau";

const USAGE =
  "usage: watch-topic [-a] [-k] TOPIC; create-topic [-p PARTITIONS] [-r REPLICAS] [-c POLICY] TOPIC; list-topics";

/** Runs watch-topic, create-topic or list-topics of debezium/kafka. */
export function debeziumTool(command: string, args: string[]): void {
  const [flag, text] = [{ type: "boolean" }, { type: "string" }] as const;
  const options = { a: flag, k: flag, m: text, p: text, r: text, c: text };
  const { values: flags, positionals } = parseArgs({ args, options, allowPositionals: true });
  const broker = process.env.KAFKA_BROKER || "kafka:9092";
  const tool = positionals.length > 1 ? undefined : toolOfDebezium(command, { flags, topic: positionals[0], broker });
  if (tool === undefined) throw new Rejection(USAGE);
  runMoldau(tool);
}
