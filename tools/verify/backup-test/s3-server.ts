// MinIO on a free port of loopback, with made-up credentials and without its console, update checks and telemetry.
import { spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { AwsClient } from "aws4fetch";
import { freePort } from "../../support/cluster";

const START_MS_MAX = 60_000;
const QUIET = { MINIO_UPDATE: "off", MINIO_BROWSER: "off", MINIO_CALLHOME_ENABLE: "off" };

export function hasS3Server(): boolean {
  return spawnSync("minio", ["--version"], { env: { PATH: process.env.PATH, ...QUIET } }).status === 0;
}

/** Returns the variables that lead to the server, which has one bucket and ends with this process. */
export async function startS3Server(folder: string, bucket: string): Promise<Record<string, string>> {
  const [accessKeyId, secretAccessKey, address] = ["moldau", randomUUID(), `127.0.0.1:${await freePort()}`];
  const child = spawn("minio", ["server", "--quiet", "--address", address, join(folder, "data")], {
    env: {
      PATH: process.env.PATH,
      HOME: folder,
      MINIO_ROOT_USER: accessKeyId,
      MINIO_ROOT_PASSWORD: secretAccessKey,
      ...QUIET,
    },
    stdio: ["ignore", "ignore", "inherit"],
  });
  process.prependOnceListener("exit", () => child.kill("SIGKILL"));
  const client = new AwsClient({ accessKeyId, secretAccessKey, service: "s3", region: "us-east-1", retries: 0 });
  for (const deadlineMs = performance.now() + START_MS_MAX; ; await delay(100)) {
    const response = await client.fetch(`http://${address}/${bucket}`, { method: "PUT" }).catch(() => undefined);
    if (response?.ok) break;
    if (child.exitCode !== null || performance.now() > deadlineMs) throw new Error("MinIO did not start");
  }
  return {
    AWS_ENDPOINT_URL: `http://${address}`,
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
  };
}
