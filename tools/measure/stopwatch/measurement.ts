// A complete measurement: starts and fills the cluster, and measures every request.
import { join } from "node:path";
import { apis, type ApiKeyName } from "@moldau/protocol";
import { type Message, readSchemas } from "../../../libs/wire/protocol/src/testing/schema";
import { sourcesOf } from "./responsible-function";
import { type Finding, longestOf, measure } from "./measure";
import type { StopwatchOptions } from "./options";
import { sizeText } from "./report";
import { Client, requestBytes } from "./requests";
import { MeasuredServer, root } from "./server";
import { draftOf, type Shape, shapesOf, type ClusterContents } from "./shapes";
import { fillCluster } from "./fill-cluster";

/** Duration of the probe's reference work on the machine for which the limit is defined. Unit: ms. */
const referenceMs = 15;
/** A server that does not answer for this long is killed. */
const answerMs = 30_000;

/** These remove what later requests need, so they are measured only if `--api` names them. */
const destructive: ReadonlySet<string> = new Set<ApiKeyName>(["DeleteTopics", "DeleteGroups"]);

interface Running {
  server: MeasuredServer;
  client: Client;
  versions: ReadonlyMap<number, number>;
  contents: ClusterContents;
}

export class Measurement {
  /** The limit for a turn, adapted to this machine. Unit: ms. */
  limitMs: number;
  private running: Running | undefined;
  private readonly sourceOf = sourcesOf(join(root, "apps/standalone/dist/standalone.cjs"));

  constructor(
    private readonly options: StopwatchOptions,
    private readonly say: (line: string) => void,
  ) {
    this.limitMs = options.limitMs;
  }

  async *findings(): AsyncGenerator<Finding> {
    const { apis: wanted, elements } = this.options;
    const { versions } = await this.cluster();
    const requests = readSchemas(join(root, "libs/wire/protocol/schema"))
      .flatMap(({ messages }) => messages)
      .filter(({ kind, key }) => kind === "request" && versions.has(key!))
      .map((message) => ({ message, api: apis.get(message.key!)!.name, version: versions.get(message.key!)! }))
      .filter(({ api }) => (wanted.length === 0 ? !destructive.has(api) : wanted.includes(api)));
    for (const { message, api, version } of requests) {
      const { contents } = await this.cluster();
      for (const shape of shapesOf(message, version, contents, elements))
        yield await this.find(message, api, version, shape);
    }
  }

  /** Blocks the event loop for `ms` and returns the measured duration. */
  async seesStandstill(ms: number): Promise<number> {
    const { server } = await this.cluster();
    await server.ask("begin");
    await server.ask("burn", ms);
    return longestOf(await server.ask("end")).ownMs;
  }

  async stop(): Promise<void> {
    const { running } = this;
    this.running = undefined;
    running?.client.connection.close();
    await running?.server.stop();
  }

  private async find(message: Message, api: string, version: number, shape: Shape): Promise<Finding> {
    const { server, client, contents } = await this.cluster();
    const bytes = requestBytes(message.key!, version, draftOf(message, version, shape, contents));
    const request = `${shape.label} (${sizeText(bytes.length)})`;
    let answer = "process ended";
    try {
      const measured = await measure(server, this.limitMs, this.sourceOf, async () => {
        const { frame, closed } = await client.connection.call(bytes, answerMs);
        if (frame !== undefined) answer = sizeText(frame.length);
        else if (closed) answer = "closed";
        else {
          answer = `none in ${answerMs / 1000} s`;
          server.kill();
        }
      });
      this.say(`${api}, ${request}: ${measured.ownMs.toFixed(0)} ms ${measured.responsible}`);
      return { api, request, answer, ...measured, isOver: measured.ownMs > this.limitMs };
    } catch (error) {
      // The request ended the server. The remaining ones are measured in a new process.
      if (server.exit === undefined) throw error;
      if (answer === "closed") answer = "process ended";
      this.say(`${api}, ${request}: ${answer}: ${(error as Error).message}`);
      await this.stop();
      return { api, request, answer, ownMs: Infinity, collectionMs: 0, responsible: "", isOver: true };
    }
  }

  private async cluster(): Promise<Running> {
    if (this.running !== undefined) return this.running;
    const server = await MeasuredServer.start(this.options);
    try {
      const slowness = Math.max(1, (await server.ask("calibrate")) / referenceMs);
      this.limitMs = this.options.limitMs * slowness;
      this.say(`limit ${this.limitMs.toFixed(0)} ms of CPU for a turn; filling the cluster`);
      const client = new Client(server.port);
      const versions = await client.connect();
      const contents = await fillCluster(client, this.options);
      return (this.running = { server, client, versions, contents });
    } catch (error) {
      await server.stop();
      throw error;
    }
  }
}
