// The machines of the page: a network namespace and a folder for each, and stand-ins for scp, useradd and systemctl.
import { spawn } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { launcher, Program } from "../../support/cluster";
import type { Network, Place } from "../deploy-test/sandbox/network";

const STAND_INS = `
  moldau() { "${process.execPath}" "${launcher}" "$@"; }
  useradd() { :; }
  scp() { local target="\${@: -1}"; target="\${target#root@}"; cp "\${@:1:$#-1}" "$HOME/machines/\${target%%:*}\${target#*:}"; }
`;

export class Hosts {
  /** The running processes, by the name of their unit. */
  readonly units = new Map<string, Program>();
  private readonly places = new Map<string, Place>();

  constructor(
    private readonly directory: string,
    private readonly network: Network,
  ) {}

  async add(host: string): Promise<void> {
    if (this.places.has(host)) return;
    const place = await this.network.add();
    this.places.set(host, place);
    this.network.name(host, place.address);
    mkdirSync(this.onHost(host, "/etc/systemd/system"), { recursive: true });
  }

  /** Runs a line in a shell of a host, or of the operator's machine if `host` is empty. */
  async run(host: string, line: string): Promise<{ status: number | null; output: string }> {
    const unit = /^systemctl enable --now (\S+)$/.exec(line)?.[1];
    if (unit !== undefined) {
      this.startUnit(host, unit);
      return { status: 0, output: "" };
    }
    const shell = this.start(host, ["bash", "-eo", "pipefail", "-c", STAND_INS + this.onHost(host, line)]);
    return { status: await shell.ended, output: shell.output };
  }

  private startUnit(host: string, name: string): void {
    const unit = readFileSync(this.onHost(host, `/etc/systemd/system/${name}.service`), "utf8");
    const value = (key: string) => new RegExp(`^${key}=(.*)`, "m").exec(unit)![1]!;
    const [, ...args] = this.onHost(host, value("ExecStart")).split(" ");
    const command = ["env", "--chdir=/", value("Environment"), process.execPath, launcher, ...args];
    this.units.set(name, this.start(host, command));
  }

  private start(host: string, command: readonly string[]): Program {
    const named = ["unshare", "--uts", "sh", "-c", 'hostname "machine-$0" && exec "$@"', host];
    const enter = host === "" ? [] : ["nsenter", `--net=${this.places.get(host)!.namespace}`, ...named];
    const [file, ...args] = [...enter, ...command];
    return new Program(spawn(file!, args, { cwd: this.directory, stdio: ["ignore", "pipe", "pipe"] }));
  }

  private onHost(host: string, text: string): string {
    if (host === "") return text;
    return text.replace(/\/etc\/systemd|\/var\/lib\/moldau/g, (path) => join(this.directory, "machines", host, path));
  }
}
