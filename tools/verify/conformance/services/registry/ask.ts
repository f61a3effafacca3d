import { Agent, request } from "node:http";

export interface Answer {
  readonly status: number;
  readonly body: { id: number; version: number; schema: string; error_code?: number; message?: string } & Record<
    string,
    unknown
  >;
}

const agent = new Agent({ keepAlive: true, timeout: 2_000 });

/** Sends `METHOD path`. Unlike `fetch`, it is cheap enough to load a registry from the same machine. */
export function ask({ url, auth }: { url: string; auth?: string }, line: string, body?: unknown): Promise<Answer> {
  const [method, path] = line.split(" ");
  const headers = { "content-type": "application/vnd.schemaregistry.v1+json" };
  return new Promise<{ status: number; text: string }>((resolve, reject) => {
    const sent = request(url, { method, path, headers, agent, auth }, (answer) => {
      let text = "";
      answer.setEncoding("utf8").on("data", (more: string) => (text += more));
      answer.on("error", reject).on("end", () => resolve({ status: answer.statusCode!, text }));
    });
    sent.on("error", reject).end(JSON.stringify(body));
  }).then(({ status, text }) => ({ status, body: JSON.parse(text || "{}") as Answer["body"] }));
}

/** The body of an answer that must be 200. */
export async function ok(...request: Parameters<typeof ask>): Promise<Answer["body"]> {
  const { status, body } = await ask(...request);
  if (status !== 200) throw new Error(`${request[1]}: ${status} ${JSON.stringify(body)}`);
  return body;
}

/** An Avro record with optional fields. */
export function record(name: string, fieldCount = 1): { schema: string } {
  const fields = Array.from({ length: fieldCount }, (_, i) => ({
    name: `field${i}`,
    type: ["null", "string"],
    default: null,
  }));
  return { schema: JSON.stringify({ type: "record", name, fields }) };
}

/** Registers `record(name)` under its name. */
export async function add(node: { url: string }, name: string): Promise<number> {
  return (await ok(node, `POST /subjects/${name}/versions`, record(name))).id;
}

export const isLeader = async (node: { url: string }) => (await ok(node, "GET /readyz"))["role"] === "leader";
