// What an operator sees: `cluster health`, the data of the pipeline page, and the alerts in Prometheus.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../support/cluster";
import { type Prometheus, startPrometheus } from "../monitoring/prometheus";
import type { Fault } from "./faults";
import { describesHostDisk } from "./host-disk";
import type { Platform } from "./platform";

interface Health {
  status: string;
  checks: { findings: { check: string; level: string; subject: string; message: string }[] }[];
}

const STAGES = ["query:CSAS_BILLABLE_0", "streams:billing", "queue:payments", "connector:mailer"];

const soon = <T>(check: () => T | Promise<T>) => eventually(check, { intervalMs: 2_000 });
const findingsOf = ({ checks }: Health) => checks.flatMap(({ findings }) => findings);

export class Observers {
  private constructor(
    private readonly platform: Platform,
    readonly prometheus: Prometheus,
  ) {}

  /** The shipped alerts fire without their delays here, so that even a pending alert is not quiet. */
  static async start(platform: Platform): Promise<Observers> {
    const shipped = readFileSync(join(__dirname, "../../../deploy/monitoring/alerts.yaml"), "utf8");
    const rules = join(platform.folder, "alerts.yaml");
    writeFileSync(rules, shipped.replace(/^ +for: .*\n/gm, ""));
    return new Observers(platform, await startPrometheus({ target: new URL(platform.cluster.adminUrl).host, rules }));
  }

  /** Returns the message of the finding. */
  async expectNamed({ check, subject, stage, alert }: Fault): Promise<string> {
    const messageIn = (health: Health): string => {
      const findings = findingsOf(health);
      const level: unknown = expect.stringMatching(/^(degraded|unhealthy)$/);
      expect(findings).toContainEqual(expect.objectContaining({ check, level }));
      if (subject) expect(findings).toContainEqual(expect.objectContaining({ check, subject }));
      return findings.find((each) => each.check === check)!.message;
    };
    await soon(async () => expect(await this.prometheus.firing()).toContainEqual(expect.objectContaining(alert)));
    await soon(async () => messageIn(await this.platform.console<Health>("health")));
    if (stage !== undefined) await soon(async () => expect((await this.states())[stage]).toMatch(/^(stuck|failed)$/));
    return soon(async () => messageIn(await this.health()));
  }

  /** Also waits for another receipt, because an idle pipeline would be quiet too. */
  async expectQuiet(): Promise<void> {
    const receipts = () => this.platform.programs.get("mailer")!.output.split("receipt {").length;
    await soon(async () => {
      expect(
        [...this.platform.programs.values()].flatMap(({ exit, output }) => (exit ? output.slice(-2_000) : [])),
      ).toEqual([]);
      expect(await this.prometheus.ask("up == 1")).toBe(1);
      expect(await this.prometheus.firing()).toEqual([]);
      const states = await this.states();
      expect(Object.keys(states)).toEqual(expect.arrayContaining(STAGES));
      expect(Object.entries(states).filter(([, state]) => state !== "ok")).toEqual([]);
      for (const health of [await this.platform.console<Health>("health"), await this.health()])
        expect([health.status, ...findingsOf(health).filter(({ message }) => !describesHostDisk(message))]).toEqual([
          "healthy",
        ]);
    });
    const before = receipts();
    await soon(() => expect(receipts()).toBeGreaterThan(before));
  }

  private async health(): Promise<Health> {
    const output = await this.platform.moldau("cluster", "health", "--output", "json");
    expect(output).toMatch(/^\{/);
    return JSON.parse(output) as Health;
  }

  private async states(): Promise<Record<string, string>> {
    const { stages } = await this.platform.console<{ stages: { id: string; state: string }[] }>("pipeline");
    return Object.fromEntries(stages.map(({ id, state }) => [id, state]));
  }
}
