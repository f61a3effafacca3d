// `docker run --read-only -p 9092:9092 -v data:/var/lib/moldau moldau`
import assert from "node:assert/strict";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { createProducer } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { check } from "../check";
import { startContainer, volume } from "../sandbox/container";
import { ask } from "../sandbox/http";
import { balance } from "../sandbox/load-balancer";
import type { Network } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";

const DATA = "/var/lib/moldau";

export async function checkImage(task: Task, network: Network): Promise<void> {
  const place = await network.add();
  balance({ host: "127.0.0.1", port: 9092 }, () => [{ host: place.address, port: 9092 }]);
  const source = volume(task, "data", statSync(join(task.image.root, DATA)).uid);
  const start = async () => {
    // Kubernetes sets this beside a Service named moldau.
    const env = { MOLDAU_PORT: "tcp://10.96.0.12:9092" };
    const container = await startContainer(task, {
      hostname: "moldau",
      place,
      env,
      mounts: [{ source, target: DATA }],
    });
    for (const probe of ["livez", "readyz"]) await eventually(() => ask(`http://${place.address}:9644/${probe}`));
    return container;
  };
  await check("image: process 1 without root answers probes, stops with 0, and finds its records again", async () => {
    const first = await start();
    assert.match(
      readFileSync(`/proc/${first.pid}/status`, "utf8"),
      /^Uid:\s65532\b.*^NSpid:\s\d+\s1$.*^CapEff:\s0+$/ms,
    );
    await assert.rejects(first.exec("node", "-e", "fs.writeFileSync('/tmp/file', '')"), /EROFS/);
    await first.exec("moldau", "topic", "create", "orders");
    // Each codec is a native module or WebAssembly, which the small base must be able to load.
    const codecs = ["snappy", "lz4", "zstd"] as const;
    for (const compression of codecs) {
      const producer = createProducer({ bootstrap: ["127.0.0.1:9092"], compression });
      await producer.send({ topic: "orders", key: compression, value: "tea ".repeat(500) });
      await producer.close();
    }
    await first.stop(10);
    const second = await start();
    assert.equal(
      await second.exec("moldau", "consume", "orders", "--offset=beginning", "-e", "-f", "%k"),
      codecs.join(""),
    );
    await second.stop(10);
  });
}
