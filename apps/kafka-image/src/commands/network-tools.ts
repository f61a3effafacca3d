// The options of nc, curl and wget that health checks and init containers use. The base image has none of these programs.
// Other options are rejected. The exit statuses are those of the originals.
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { type HttpResponse, openConnection, reasonOf, send } from "./probes";

const CURL_STATUSES = { noSuchHost: 6, noConnection: 7, httpError: 22, timeout: 28 } as const;
const WGET_STATUSES = { noConnection: 4, httpError: 8 } as const;
const STDIN_FD = 0;

const collect = (value: string, earlier: string[] = []) => [...earlier, value];

export function parseSeconds(text: string): number {
  if (!/^\d+(\.\d+)?s?$/.test(text)) throw new InvalidArgumentError("It must be a number of seconds.");
  return parseFloat(text) * 1_000;
}

function subsetOf(name: string): Command {
  return new Command(name)
    .description(`The options of ${name} that health checks use.`)
    .showHelpAfterError(`This image has only a subset of ${name}; see ${name} --help.`);
}

/** Runs nc, and resolves with its exit status. `curl` and `wget` do the same for their programs. */
export async function netcat(args: readonly string[]): Promise<number> {
  const command = subsetOf("nc")
    .arguments("<host> <port>")
    .option("-z", "only test the connection")
    .option("-v", "print the result")
    .option("-w <seconds>", "time limit of the connection, and of a silence", parseSeconds)
    .parse(args, { from: "user" });
  const { z: onlyTests, v: isVerbose, w: timeoutMs } = command.opts<{ z?: true; v?: true; w?: number }>();
  const [host = "", port = ""] = command.args;
  try {
    const socket = await openConnection(host, Number(port), timeoutMs);
    if (isVerbose) console.error(`Connection to ${host} ${port} port succeeded!`);
    if (onlyTests) socket.destroy();
    else process.stdin.pipe(socket.setTimeout(timeoutMs ?? 0, () => socket.destroy())).pipe(process.stdout);
    await new Promise((resolve, reject) => socket.on("close", resolve).on("error", reject));
    return 0;
  } catch (error) {
    if (isVerbose || !onlyTests) console.error(`nc: ${host} ${port}: ${reasonOf(error)}`);
    return 1;
  }
}

interface CurlOptions {
  fail?: true;
  silent?: true;
  showError?: true;
  head?: true;
  include?: true;
  insecure?: true;
  request?: string;
  header?: string[];
  data?: string;
  dataBinary?: string;
  user?: string;
  output?: string;
  writeOut?: string;
  maxTime?: number;
  connectTimeout?: number;
}

export async function curl(args: readonly string[]): Promise<number> {
  const command = subsetOf("curl")
    .argument("<url>")
    .option("-f, --fail", "fail at an HTTP status from 400 on")
    .option("-s, --silent", "print no errors")
    .option("-S, --show-error", "print errors despite --silent")
    .option("-I, --head", "send HEAD, and print the headers")
    .option("-i, --include", "print the headers too")
    .option("-k, --insecure", "do not verify the server's certificate")
    .option("-X, --request <method>", "the HTTP method")
    .option("-H, --header <header>", "a header, as Name: value", collect)
    .option("-d, --data <text>", "the body of a POST, or @FILE")
    .option("--data-binary <text>", "the same as --data")
    .option("-u, --user <name:password>", "credentials for basic authentication")
    .option("-o, --output <file>", "write the body to this file")
    .option("-w, --write-out <text>", "print this text afterwards; it can contain %{http_code}")
    .option("-m, --max-time <seconds>", "time limit of the request", parseSeconds)
    .option("--connect-timeout <seconds>", "the same as --max-time", parseSeconds)
    .parse(args, { from: "user" });
  const options = command.opts<CurlOptions>();
  const finish = (exitStatus: number, httpStatus: number, problem?: string): number => {
    if (problem && (!options.silent || options.showError)) console.error(`curl: (${exitStatus}) ${problem}`);
    const text = options.writeOut?.replaceAll("%{http_code}", String(httpStatus).padStart(3, "0")) ?? "";
    process.stdout.write(text.replaceAll("\\n", "\n"));
    return exitStatus;
  };
  const request = { url: command.args[0]!, ...curlRequest(options) };
  let response: HttpResponse;
  try {
    response = await send(request);
  } catch (error) {
    return finish(curlStatusOf(error as NodeJS.ErrnoException), 0, reasonOf(error));
  }
  const { status, head, body } = response;
  if (options.fail && status >= 400) {
    return finish(CURL_STATUSES.httpError, status, `The requested URL returned error: ${status}`);
  }
  writeTo(options.output ?? "-", Buffer.concat([Buffer.from(options.head || options.include ? head : ""), body]));
  return finish(0, status);
}

function curlRequest(options: CurlOptions) {
  const data = options.data ?? options.dataBinary;
  const body = data === undefined ? undefined : bodyOf(data);
  const headers: Record<string, string> = { accept: "*/*" };
  if (body) headers["content-type"] = "application/x-www-form-urlencoded";
  for (const [name = "", ...value] of (options.header ?? []).map((header) => header.split(":"))) {
    headers[name.trim().toLowerCase()] = value.join(":").trim();
  }
  const withoutBody = options.head ? "HEAD" : "GET";
  const method = options.request ?? (body ? "POST" : withoutBody);
  const timeoutMs = options.maxTime ?? options.connectTimeout;
  return { method, headers, body, auth: options.user, isInsecure: options.insecure, timeoutMs };
}

function bodyOf(data: string): Buffer {
  if (!data.startsWith("@")) return Buffer.from(data);
  return readFileSync(data === "@-" ? STDIN_FD : data.slice(1));
}

function curlStatusOf({ code }: NodeJS.ErrnoException): number {
  if (code === "ABORT_ERR") return CURL_STATUSES.timeout;
  return code === "ENOTFOUND" || code === "EAI_AGAIN" ? CURL_STATUSES.noSuchHost : CURL_STATUSES.noConnection;
}

export async function wget(args: readonly string[]): Promise<number> {
  const command = subsetOf("wget")
    .argument("<url>")
    .option("-q, --quiet", "print no errors")
    .option("--no-verbose", "print only errors, as is the default here")
    .option("--spider", "only test the URL")
    .option("-O, --output-document <file>", "write the body to this file; - is standard output")
    .option("-t, --tries <count>", "accepted; there is one attempt")
    .option("-T, --timeout <seconds>", "time limit of the request", parseSeconds)
    .parse(args, { from: "user" });
  const options = command.opts<{ quiet?: true; spider?: true; outputDocument?: string; timeout?: number }>();
  const url = command.args[0]!;
  const fail = (status: number, problem: string): number => {
    if (!options.quiet) console.error(`wget: ${url}: ${problem}`);
    return status;
  };
  const response = await send({ url, timeoutMs: options.timeout }).catch(reasonOf);
  if (typeof response === "string") return fail(WGET_STATUSES.noConnection, response);
  if (response.status >= 400) return fail(WGET_STATUSES.httpError, `the server returned ${response.status}`);
  if (!options.spider) writeTo(options.outputDocument ?? basename(url), response.body);
  return 0;
}

function writeTo(file: string, bytes: Buffer): void {
  if (file === "-") process.stdout.write(bytes);
  else writeFileSync(file, bytes);
}
