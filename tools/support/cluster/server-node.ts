import { writeFileSync } from "node:fs";
import { until } from "@moldau/e2e-support";
import { launcher, Program } from "./program";

const RESPONSE_MS = 30_000;

interface NodeOptions {
  /** Names the node in messages. */
  readonly name: string;
  /** Keys, or the text of a configuration file. It must set `moldau.admin.listener` to a host and a fixed port. */
  readonly config: Readonly<Record<string, string | number>> | string;
  /** Where to write the configuration. */
  readonly file: string;
  /** Further arguments of `moldau server`. */
  readonly args?: readonly string[];
  /** Starts a server with these arguments. Default: this checkout's `moldau server`, with this process's Node. */
  readonly launch?: (args: string[]) => Program;
}

/** One run of a `moldau server` process. Unlike under `moldau up`, nothing restarts it. */
export class ServerNode {
  readonly name: string;
  readonly adminUrl: string;
  readonly program: Program;

  /** Starts a node, and waits until it is ready. @throws with its output, if it ends first or takes too long */
  static async start(options: NodeOptions): Promise<ServerNode> {
    const node = new ServerNode(options);
    await node.untilReady();
    return node;
  }

  /** Starts the process without waiting for it. */
  constructor({ name, config, file, args = [], launch = launchServer }: NodeOptions) {
    const text = typeof config === "string" ? config : propertiesText(config);
    const adminAddress = /^moldau\.admin\.listener=(.+)$/m.exec(text)?.[1];
    if (adminAddress === undefined) throw new Error(`the configuration of ${name} lacks moldau.admin.listener`);
    // A backslash of a Windows path would begin an escape sequence.
    writeFileSync(file, text.replaceAll("\\", "/"), { mode: 0o600 });
    this.name = name;
    this.adminUrl = `http://${adminAddress}`;
    this.program = launch(["--config", file, ...args]);
  }

  /** @throws with the node's output, if it ends first or takes too long */
  async untilReady(): Promise<void> {
    const { program } = this;
    let reason: string | undefined;
    const isReady = async () => {
      if (program.exit !== undefined)
        throw new Error(`${this.name} has ended with ${program.exit}:\n${program.output}`);
      reason = await this.whyNotReady();
      return reason === undefined;
    };
    await until(() => `${this.name} is ready (${reason}):\n${program.output}`, isReady, { intervalMs: 250 });
  }

  /** Returns undefined if the node is ready. */
  async whyNotReady(timeoutMs = RESPONSE_MS): Promise<string | undefined> {
    try {
      const response = await fetch(`${this.adminUrl}/readyz`, { signal: AbortSignal.timeout(timeoutMs) });
      const text = await response.text();
      return response.ok ? undefined : text.trim().replaceAll("\n", "; ");
    } catch {
      return "does not respond";
    }
  }

  /** Reads the metrics once. The result sums the series whose lines match, and gives 0 if there are none. */
  async metrics(): Promise<(series: RegExp) => number> {
    const response = await fetch(`${this.adminUrl}/metrics`, { signal: AbortSignal.timeout(RESPONSE_MS) });
    const lines = (await response.text()).split("\n").filter((line) => !line.startsWith("#"));
    return (series) =>
      lines.reduce((sum, line) => (series.test(line) ? sum + Number(line.slice(line.lastIndexOf(" "))) : sum), 0);
  }
}

function launchServer(args: string[]): Program {
  return Program.node([launcher, "server", ...args]);
}

function propertiesText(keys: Readonly<Record<string, string | number>>): string {
  return Object.entries(keys)
    .map(([key, value]) => `${key}=${value}\n`)
    .join("");
}
