// A user's path through `moldau up` and `moldau connect`.
import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { eventually, launcher, Program, startLocalCluster, until } from "../../../support/cluster";

/** With `isSecure`, the commands use the administrator's file of `moldau up --secure`. */
export async function checkCommands(folder: string, { isSecure }: { isSecure: boolean }): Promise<void> {
  const [data, files] = [join(folder, "data"), join(folder, "files")];
  const [input, output, properties] = [join(files, "in.txt"), join(files, "out.txt"), join(folder, "in.properties")];
  mkdirSync(files, { recursive: true });
  writeFileSync(input, "one\n");
  const avro = "value.converter=io.confluent.connect.avro.AvroConverter";
  writeFileSync(
    properties,
    ["name=in", "connector.class=FileStreamSource", `file=${input}`, "topic=lines", avro].join("\r\n"),
  );
  const args = ["--connect-allow", files, ...(isSecure ? ["--secure"] : [])];
  let traces = "";
  const collector = createServer((request, response) => {
    request.on("data", (chunk) => (traces += String(chunk))).on("end", () => response.end("{}"));
  }).unref();
  await once(collector.listen(0, "127.0.0.1"), "listening");
  const config = {
    "group.initial.rebalance.delay.ms": 0,
    "moldau.otlp.endpoint": `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
    "moldau.trace.sample.ratio": 1,
  };
  const up = () => startLocalCluster({ data, args, config });
  let cluster = await up();
  const moldau = async (...words: string[]): Promise<string> => {
    const target = isSecure ? ["--command-config", join(data, "security/admin/client.properties")] : [];
    const env = { ...process.env, MOLDAU_CONNECT: await cluster.serviceUrl("connect") };
    const program = Program.node([launcher, "--bootstrap", cluster.bootstrap.join(), ...target, ...words], { env });
    assert.equal(await program.ended, 0, `moldau ${words.join(" ")}: ${program.output}`);
    return program.output;
  };
  const copied = (text: string) =>
    until(
      `the sink has written ${JSON.stringify(text)}`,
      () => existsSync(output) && readFileSync(output, "utf8") === text,
      { timeoutMs: 60_000 },
    );

  try {
    assert.match(await moldau("connect", "validate", properties), /is valid/);
    assert.doesNotMatch(await moldau("topic", "list"), /connect/, "a worker without connectors creates no topics");
    assert.match(await moldau("connect", "dry-run", properties), /^lines\tnull\t"one"$/m);
    assert.match(await moldau("connect", "create", properties), /Created connector in: RUNNING, 1 task/);
    const sink = ["connector.class=FileStreamSink", `file=${output}`, "topics=lines", avro];
    await moldau("connect", "create", "--name", "out", ...sink.flatMap((pair) => ["-c", pair]));
    await copied("one\n");
    await until("the cluster's collector has the sink's span", () => traces.includes('"process lines"'), {
      timeoutMs: 60_000,
    });
    await moldau("connect", "pause", "in");
    await eventually(async () => assert.match(await moldau("connect", "list"), /^in +source +PAUSED/m), {
      timeoutMs: 30_000,
    });
    await moldau("connect", "resume", "in");
    await moldau("connect", "restart", "in");

    await cluster.stop();
    appendFileSync(input, "two\n");
    cluster = await up();
    await copied("one\ntwo\n");
    assert.match(await moldau("connect", "show", "out"), /State: +RUNNING/);
    console.log(
      `  moldau up${isSecure ? " --secure" : ""}: the commands work, and connectors continue after a restart without a request`,
    );
  } catch (error) {
    console.error(cluster.program.output.slice(-3_000));
    throw error;
  } finally {
    await cluster.stop();
    collector.close();
  }
}
