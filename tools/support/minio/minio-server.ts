import { spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AwsClient } from "aws4fetch";
import { freePort, Program, until } from "../cluster";

const ENV = { PATH: process.env.PATH, MINIO_UPDATE: "off", MINIO_BROWSER: "off", MINIO_CALLHOME_ENABLE: "off" };

export function hasMinio(): boolean {
  return spawnSync("minio", ["--version"], { env: ENV }).status === 0;
}

/** A temporary MinIO on loopback with one bucket and made-up credentials, without its console and update checks. */
export class MinioServer {
  readonly bucket = "moldau";
  readonly accessKeyId = "moldau";
  readonly secretAccessKey = randomUUID();
  readonly url: string;
  private readonly directory = mkdtempSync(join(tmpdir(), "moldau-minio-"));
  private program: Program | undefined;

  private constructor(port: number) {
    this.url = `http://127.0.0.1:${port}`;
  }

  static async start(): Promise<MinioServer> {
    const server = new MinioServer(await freePort());
    try {
      await server.restart();
      return server;
    } catch (error) {
      await server.stop();
      throw error;
    }
  }

  get pid(): number {
    return this.program!.child.pid!;
  }

  /** The keys that lead the S3 sink to the bucket. */
  get sinkConfig(): Record<string, string> {
    return {
      "store.url": this.url,
      "s3.bucket.name": this.bucket,
      "aws.access.key.id": this.accessKeyId,
      "aws.secret.access.key": this.secretAccessKey,
    };
  }

  /** The variables that lead AWS's tools to the server, and away from an instance's role. */
  get env(): Record<string, string> {
    return {
      AWS_ENDPOINT_URL: this.url,
      AWS_ACCESS_KEY_ID: this.accessKeyId,
      AWS_SECRET_ACCESS_KEY: this.secretAccessKey,
      AWS_EC2_METADATA_DISABLED: "true",
    };
  }

  /** Starts the server again on its data and its port. */
  async restart(): Promise<void> {
    await this.kill();
    const { accessKeyId, secretAccessKey, directory, url } = this;
    const env = { ...ENV, HOME: directory, MINIO_ROOT_USER: accessKeyId, MINIO_ROOT_PASSWORD: secretAccessKey };
    const args = ["server", "--quiet", "--address", new URL(url).host, join(directory, "data")];
    const program = (this.program = new Program(spawn("minio", args, { env, stdio: ["ignore", "pipe", "pipe"] })));
    const client = new AwsClient({ accessKeyId, secretAccessKey, service: "s3", region: "us-east-1", retries: 0 });
    await until("MinIO has its bucket", async () => {
      if (program.exit) throw new Error(`MinIO ended with ${program.exit}:\n${program.output}`);
      const response = await client.fetch(`${url}/${this.bucket}`, { method: "PUT" }).catch(() => undefined);
      return response?.ok || response?.status === 409;
    });
  }

  /** Requests hang until `resume`. */
  pause(): void {
    this.program?.child.kill("SIGSTOP");
  }

  resume(): void {
    this.program?.child.kill("SIGCONT");
  }

  /** kill -9. The data stays for `restart`. */
  async kill(): Promise<void> {
    await this.program?.stop("SIGKILL");
  }

  /** Ends the server, and removes its data. */
  async stop(): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
