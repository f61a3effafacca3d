// Derives a subcommand of `moldau test-cluster` from each operation of a running test cluster's HTTP API, for shell scripts.
// For example, `failRequests` becomes `fail-requests`. An operation's positional parameters become arguments, and its options
// become flags.
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { Argument, type Command, Option } from "commander";
import { type ApiOperation, operations, summaryOf, typesOf } from "@moldau/cluster-api";
import { URL_VARIABLE } from "../life/run-command";
import { UsageError } from "../usage-error";
import { addFlags, kebabCase, parseValue } from "./schema-flags";

/** Arguments for the help of operations that need some. */
const EXAMPLES: Readonly<Record<string, string>> = {
  createTopics: `'{"orders": {"partitions": 3, "records": ["tea"]}}'`,
  waitForRecords: "orders 3",
  waitForGroup: "billing --timeout-ms 5000",
  makeJobsDue: "emails",
  stopNode: "2",
  killNode: "coordinator",
  startNode: "2",
  restartNode: "controller",
  leaderOf: "orders 0",
  moveLeader: "orders --to 2",
  cutConnections: "--client-id billing",
  failRequests: "--api Produce --error NOT_ENOUGH_REPLICAS --count 2",
  delayRequests: "--api Fetch --delay-ms 3000 --count Infinity",
  expireMember: "billing",
  advertiseExternally: "127.0.0.1:32768 127.0.0.1:32769 127.0.0.1:32770",
  faultHits: "1",
  faultClear: "1",
};

export function addOperationCommands(program: Command): void {
  for (const operation of operations) {
    const name = kebabCase(operation.name);
    const command = program.command(name).summary(summaryOf(operation)).description(operation.description);
    const fields = operation.parameters.flatMap((parameter) => ("field" in parameter ? parameter.field : []));
    const options = operation.parameters.flatMap((parameter) => ("options" in parameter ? parameter.options : []));
    for (const field of fields) command.addArgument(argumentOf(operation, field));
    addFlags(command, operation.request, options);
    const example = `moldau test-cluster ${name} ${EXAMPLES[operation.name] ?? ""}`.trim();
    command
      .addOption(new Option("--url <url>", "The cluster's apiUrl.").env(URL_VARIABLE))
      .addHelpText("after", `\nExamples:\n  ${example}`)
      .action(async () => {
        const { url, ...given } = command.opts<{ url?: string }>();
        const args = Object.fromEntries(fields.map((field, index) => [field, command.processedArgs[index] as unknown]));
        print(await call(urlOf(url, operation), { ...args, ...given }));
      });
  }
}

function argumentOf({ request: { properties, required = [] } }: ApiOperation, field: string): Argument {
  const schema = properties![field]!;
  const name = kebabCase(field);
  if (typesOf(schema).includes("array")) return new Argument(`<${name}...>`, schema.description);
  const argument = new Argument(required.includes(field) ? `<${name}>` : `[${name}]`, schema.description);
  return argument.argParser((value) => parseValue(schema, value));
}

function urlOf(apiUrl: string | undefined, { name }: ApiOperation): URL {
  if (!apiUrl) {
    throw new UsageError(`pass the cluster's apiUrl with --url, or run the script with moldau test-cluster -- SCRIPT`);
  }
  if (!apiUrl.startsWith("http://") || !URL.canParse(apiUrl)) {
    throw new UsageError(`${apiUrl} is not the apiUrl of a test cluster, such as http://127.0.0.1:9644`);
  }
  return new URL(`/${name}`, apiUrl);
}

/** Uses `node:http`, because `fetch` gives up after five minutes, and a wait may be longer. */
async function call(url: URL, fields: object): Promise<unknown> {
  const sent = request(url, { method: "POST", headers: { "content-type": "application/json" }, agent: false });
  const [response] = (await once(sent.end(JSON.stringify(fields)), "response").catch((error: NodeJS.ErrnoException) => {
    throw new Error(
      `cannot reach a test cluster at ${url.origin} (${error.code ?? error.message}); is it still running?`,
    );
  })) as [IncomingMessage];
  const status = response.statusCode;
  const body = await text(response);
  if (status === 204) return undefined;
  if (response.headers["content-type"] !== "application/json") {
    throw new Error(`${url.origin} is not the API of a test cluster; it returned status ${status}`);
  }
  const result: unknown = JSON.parse(body);
  if (status === 200) return result;
  const { message = `${url.href} returned status ${status}` } = result as { message?: string };
  throw status === 400 ? new UsageError(message) : new Error(message);
}

/** Text is printed as it is, so that a script can use it without a JSON parser. */
function print(result: unknown): void {
  if (result === undefined) return;
  process.stdout.write(`${typeof result === "string" ? result.trimEnd() : JSON.stringify(result)}\n`);
}
