// `moldau up --connect-config`, and `moldau connect replay` for a source's dead letters.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually, launcher, Program, startLocalCluster } from "../../../support/cluster";

export async function checkReplay(folder: string): Promise<void> {
  const [data, files, keys] = [join(folder, "data"), join(folder, "files"), join(folder, "worker.properties")];
  writeFileSync(keys, "exactly.once.source.support=yes\n");
  const rejected = Program.node([launcher, "up", "--data", data, "--port", "0", "--connect-config", keys]);
  assert.notEqual(await rejected.ended, 0);
  assert.match(rejected.output, /--connect-config .*must be one of disabled, preparing, enabled/);
  assert.ok(!existsSync(data), "nothing is written");

  mkdirSync(files);
  writeFileSync(join(files, "in.txt"), "1\ntwo\n3\n");
  writeFileSync(keys, "value.converter.schemas.enable=false\n");
  const cluster = await startLocalCluster({ data, args: ["--connect-allow", files, "--connect-config", keys] });
  const moldau = async (...words: string[]): Promise<string> => {
    const env = { ...process.env, MOLDAU_CONNECT: await cluster.serviceUrl("connect") };
    const program = Program.node([launcher, "--bootstrap", cluster.bootstrap.join(), "connect", ...words], { env });
    return `${await program.ended}: ${program.output.trim()}`;
  };
  const castTo = (type: string): Promise<string> => {
    const config = [
      "connector.class=FileStreamSource",
      `file=${join(files, "in.txt")}`,
      "topic=numbers",
      "errors.tolerance=all",
      "errors.deadletterqueue.topic.name=dead",
      "transforms=cast",
      "transforms.cast.type=Cast$Value",
      `transforms.cast.spec=${type}`,
    ];
    return moldau("create", "--name", "in", "--replace", ...config.flatMap((pair) => ["-c", pair]));
  };
  try {
    assert.match(await castTo("int32"), /^0: /);
    await eventually(async () => assert.match(await moldau("replay", "in"), /^1: Replayed 0 records; 1 failed again/), {
      timeoutMs: 30_000,
    });
    assert.match(await castTo("string"), /^0: /);
    assert.equal(await moldau("replay", "in"), "0: Replayed 1 record; 0 failed again.");
    assert.equal(await moldau("replay", "in"), "0: Replayed 0 records; 0 failed again.");
    console.log(
      "  a bad --connect-config prevents the start, and a dead letter is replayed once after its cause is fixed",
    );
  } finally {
    await cluster.stop();
  }
}
