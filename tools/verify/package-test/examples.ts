// The programs of docs/examples, compiled and run as a reader would.
import { Program } from "../../support/cluster";
import { type Check, expectThat, tsc, up, withCluster } from "./checks";
import { type Place, start } from "./command";

/** A program that runs until it is asked to end. */
export class Running extends Program {
  constructor(place: Place, name: string, variables: Record<string, string>) {
    super(start(place, "node", [`examples/out/${name}.js`], variables));
  }

  async end(): Promise<void> {
    expectThat((await this.stop()) === 0, `${this.exit} after SIGTERM: ${this.output}`);
  }
}

export async function compile(place: Place, ...names: string[]): Promise<void> {
  const decorators = ["--experimentalDecorators", "--emitDecoratorMetadata"];
  const files = names.map((name) => `examples/${name}.ts`);
  await tsc(
    place,
    "--module",
    "nodenext",
    ...decorators,
    "--rootDir",
    "examples",
    "--outDir",
    "examples/out",
    ...files,
  );
}

async function withService<T>(place: Place, KAFKA: string, use: (url: string) => Promise<T>): Promise<T> {
  const service = new Running(place, "http-service", { KAFKA, PORT: "0" });
  const [, port] = await service.printed(/port: (\d+)/);
  const result = await use(`http://127.0.0.1:${port}/orders`);
  await service.end();
  return result;
}

async function order(url: string, customer: string, count: number): Promise<void> {
  const body = JSON.stringify({ customer, item: "tea", count });
  const { status } = await fetch(url, { method: "POST", body, headers: { connection: "close" } });
  expectThat(status === 202, `POST /orders: status ${status}`);
}

export const serviceExamples: Check = {
  what: "docs/examples: an HTTP service, a worker and a job queue",
  async run(place) {
    await compile(place, "http-service", "worker", "queue");
    await withCluster(place, async (KAFKA) => {
      const worker = new Running(place, "worker", { KAFKA });
      await withService(place, KAFKA, async (url) => {
        await order(url, "bob", 0);
        await order(url, "ada", 2);
        const { status } = await fetch(url, { method: "POST", body: "{", headers: { connection: "close" } });
        expectThat(status === 400, `an order that is no JSON: status ${status}`);
        await worker.printed(/^ada gets 2 tea$/m);
      });
      await worker.end();
      const queue = new Running(place, "queue", { KAFKA });
      await queue.printed(/^sent to ada@example.com in attempt 2$/m);
      await queue.printed(/RejectedJobError: nobody is not an address$/m);
      await queue.end();
    });
  },
};

export const pipelineExample: Check = {
  what: "docs/examples: the pipeline",
  async run(place) {
    await compile(place, "pipeline/main");
    const cluster = await up(place);
    try {
      const pipeline = new Running(place, "pipeline/main", {
        MOLDAU_BOOTSTRAP: cluster.bootstrap,
        MOLDAU_SCHEMA_REGISTRY: await cluster.serviceUrl("registry"),
        MOLDAU_REST: await cluster.serviceUrl("rest"),
        MOLDAU_SQL_SERVER: await cluster.serviceUrl("sql"),
        MOLDAU_CONNECT: await cluster.serviceUrl("connect"),
      });
      await pipeline.printed(/^receipt .* --id \w{32}$/m);
      await pipeline.end();
    } finally {
      await cluster.stop();
    }
  },
};
