import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";

/** The fields of a response, or why the input was rejected. */
export type Outcome = readonly string[] | Error;

/** The Java process. Requests are sent one at a time. */
export interface Oracle {
  request(...fields: string[]): Promise<Outcome>;
  close(): void;
}

export function startOracle(classPath: string): Oracle {
  const args = ["-XX:TieredStopAtLevel=1", "-cp", classPath, join(__dirname, "Oracle.java")];
  const java = spawn("java", args, { stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface({ input: java.stdout })[Symbol.asyncIterator]();
  return {
    async request(...fields) {
      java.stdin.write(`${fields.map((field) => Buffer.from(field).toString("base64")).join(" ")}\n`);
      const line = await lines.next();
      if (line.done) throw new Error("Java has exited");
      const [status, ...values] = line.value.split(" ").map((field) => Buffer.from(field, "base64").toString());
      return status === "ok" ? values : new Error(values[0]);
    },
    close: () => void java.stdin.end(),
  };
}

/** The response to a request that must succeed. */
export async function required(outcome: Promise<Outcome>): Promise<readonly string[]> {
  const result = await outcome;
  if (result instanceof Error) throw result;
  return result;
}

export async function outcomeOf(work: () => readonly string[] | Promise<readonly string[]>): Promise<Outcome> {
  try {
    return await work();
  } catch (error) {
    return error as Error;
  }
}
