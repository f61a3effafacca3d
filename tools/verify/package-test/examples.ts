// The programs of docs/examples, compiled and run as a reader would.
import type { ChildProcess } from "node:child_process";
import { type Check, expectThat, tsc, withCluster } from "./checks";
import { type Place, start } from "./command";

export const nestPackages = [
  "@nestjs/common@11",
  "@nestjs/core@11",
  "@nestjs/microservices@11",
  "reflect-metadata@0.2",
  "rxjs@7",
];

/** A program that runs until it is asked to end. */
class Running {
  private said = "";
  private readonly ended: Promise<number | null>;
  private readonly child: ChildProcess;

  constructor(place: Place, name: string, variables: Record<string, string>) {
    this.child = start(place, "node", [`examples/out/${name}.js`], variables);
    this.ended = new Promise((resolve) => this.child.on("close", resolve));
    for (const output of [this.child.stdout!, this.child.stderr!]) {
      output.on("data", (text) => (this.said += String(text)));
    }
  }

  /** Waits until it has printed this. */
  async prints(expected: RegExp): Promise<RegExpExecArray> {
    for (const untilMs = Date.now() + 60_000; Date.now() < untilMs && this.child.exitCode === null;) {
      const found = expected.exec(this.said);
      if (found !== null) return found;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    throw new Error(`it did not print ${String(expected)}, but: ${this.said}`);
  }

  /** `expected`: null for a program that ends itself with the same signal once it has cleaned up. */
  async end(expected: 0 | null = 0): Promise<void> {
    this.child.kill("SIGTERM");
    const code = await this.ended;
    expectThat(code === expected, `exit status ${code} after SIGTERM: ${this.said}`);
  }
}

async function compile(place: Place, ...names: string[]): Promise<void> {
  const decorators = ["--experimentalDecorators", "--emitDecoratorMetadata"];
  const files = names.map((name) => `examples/${name}.ts`);
  await tsc(place, "--module", "nodenext", ...decorators, "--outDir", "examples/out", ...files);
}

async function withService<T>(place: Place, KAFKA: string, use: (url: string) => Promise<T>): Promise<T> {
  const service = new Running(place, "http-service", { KAFKA, PORT: "0" });
  const [, port] = await service.prints(/port: (\d+)/);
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
  what: "docs/examples: an HTTP service and a worker",
  async run(place) {
    await compile(place, "http-service", "worker");
    await withCluster(place, async (KAFKA) => {
      const worker = new Running(place, "worker", { KAFKA });
      await withService(place, KAFKA, async (url) => {
        await order(url, "bob", 0);
        await order(url, "ada", 2);
        const { status } = await fetch(url, { method: "POST", body: "{", headers: { connection: "close" } });
        expectThat(status === 400, `an order that is no JSON: status ${status}`);
        await worker.prints(/^ada gets 2 tea$/m);
      });
      await worker.end();
    });
  },
};

export const nestExample: Check = {
  what: "docs/examples: NestJS",
  async run(place) {
    await compile(place, "http-service", "nest-app");
    await withCluster(place, async (KAFKA) => {
      await withService(place, KAFKA, async (url) => {
        await order(url, "ada", 2);
        const app = new Running(place, "nest-app", { KAFKA });
        await app.prints(/^shipping 2 tea$/m);
        await app.end(null);
      });
    });
  },
};
