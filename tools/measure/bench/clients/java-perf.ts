import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Figures } from "../measurement";
import { apacheKafkaVersion, classPath, whyNoApacheKafka } from "../systems/apache-kafka";
import { end, run, start } from "../systems/children";
import type { ClientTask, OtherClient } from "./client";
import { javaConsumer, javaProducer } from "./parse";

/** Started as in kafka-producer-perf-test.sh. */
const jvm = ["-Xmx512M", "-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-Djava.awt.headless=true"];

async function tool(name: string, args: string[], parse: (output: string) => Figures): Promise<Figures> {
  const main = `org.apache.kafka.tools.${name}`;
  return parse((await run("java", [...jvm, "-cp", classPath, main, ...args])).stdout);
}

function producerArguments({ bootstrap, topic, records, recordBytes, batchBytes }: ClientTask): string[] {
  const args = ["--topic", topic, "--num-records", String(records), "--record-size", String(recordBytes)];
  args.push("--throughput", "-1", "--producer-props", `bootstrap.servers=${bootstrap}`);
  return [...args, "acks=all", `batch.size=${batchBytes}`];
}

export const javaPerf: OtherClient = {
  name: `Java's perf tools ${apacheKafkaVersion}`,
  whyNot: whyNoApacheKafka,
  produce: (task) => tool("ProducerPerformance", producerArguments(task), javaProducer),
  consume({ bootstrap, topic, records, group }: ClientTask): Promise<Figures> {
    const args = ["--bootstrap-server", bootstrap, "--topic", topic, "--messages", String(records), "--group", group];
    return tool("ConsumerPerformance", [...args, "--timeout", "60000"], javaConsumer);
  },
};

/** Java's producer in one JVM for all runs. In a new one, the compilers take more CPU than a broker does for small requests. */
export class WarmJavaProducer {
  private running: ReturnType<WarmJavaProducer["start"]> | undefined;

  readonly whyNot = whyNoApacheKafka;

  async produce(task: ClientTask): Promise<Figures> {
    // After a run that failed or exceeded its time limit, the next summary might be its own.
    if (this.running?.isInRun) await this.stop();
    const running = (this.running ??= this.start());
    const { child, lines } = running;
    running.isInRun = true;
    child.stdin!.write(`${producerArguments(task).join(" ")}\n`);
    let output = "";
    for (let line = await lines.next(); line.value !== "end of run"; line = await lines.next()) {
      if (line.done) throw new Error(`Java's producer has ended: ${running.said.trim()}`);
      output += `${line.value}\n`;
    }
    running.isInRun = false;
    return javaProducer(output);
  }

  async stop(): Promise<void> {
    const child = this.running?.child;
    this.running = undefined;
    if (child !== undefined) await end(child);
  }

  private start() {
    const args = [...jvm, "-cp", classPath, join(__dirname, "RepeatedProducer.java")];
    const child = start("java", args, { stdio: "pipe" });
    // If the JVM has ended, the end of its output reports that.
    child.stdin!.on("error", () => undefined);
    const lines = createInterface(child.stdout!)[Symbol.asyncIterator]();
    const running = { child, lines, isInRun: false, said: "" };
    child.stderr!.on("data", (data) => (running.said = (running.said + data).slice(-500)));
    return running;
  }
}
