import { type Admin, startSchedule } from "@moldau/client";
import type { SimulatedProcess } from "../node/process";
import { type ClientProcesses, sleep } from "./client-modules";
import type { WorkerSurroundings } from "./scripted-worker";

const TOPIC = "ticks";
/** After the last fault, the schedule has caught up within this time. */
const CATCH_UP_MS = 8_000;

/** Real instances of one schedule with an occurrence each second, in processes of their own. */
export class Schedulers {
  #running: SimulatedProcess[] = [];
  #declaredMs = Infinity;
  #starts = 0;

  constructor(
    private readonly around: WorkerSurroundings,
    private readonly processes: ClientProcesses,
    private readonly admin: Admin,
  ) {}

  async start(): Promise<void> {
    if (this.around.plan.schedulers === 0) return;
    await this.admin.createTopic({ name: TOPIC, partitions: 1, replicationFactor: 3 });
    this.#replenish();
    while (this.#declaredMs === Infinity) await sleep(100);
  }

  /** Kills the oldest instance or all, just after an occurrence, when one of them is likely to be within its transaction. */
  async kill(pick: number): Promise<void> {
    await sleep(1_000 - (Date.now() % 1_000) + (pick % 120));
    this.#end(this.#running.splice(0, pick % 7 < 4 ? Infinity : 1));
    await sleep(3 * pick);
    this.#replenish();
  }

  async check(): Promise<void> {
    if (this.around.plan.schedulers === 0) return;
    const untilMs = Date.now();
    await sleep(CATCH_UP_MS);
    this.#end(this.#running);
    const at = { topic: TOPIC, partition: 0, offset: 0 };
    const { records } = await this.admin.readRecords(at, { bytesMax: 1 << 20, isolation: "read_committed" });
    const sent = [...records].map(({ headers, timestampMs }) => ({
      timeMs: Date.parse(String(headers.at(-1)!.value)),
      sentMs: timestampMs,
    }));
    this.around.model.checkSchedule(sent, { fromMs: this.#declaredMs, untilMs });
  }

  #end(killed: readonly SimulatedProcess[]): void {
    for (const process of killed) {
      process.owner.alive = false;
      this.around.world.network.detach(process, false);
    }
  }

  #replenish(): void {
    const { world, plan, model, bootstrap } = this.around;
    const declare = async (clockAheadMs: number) => {
      const onWarning = (message: string): void => {
        world.note(message);
        if (clockAheadMs === 0 || !message.includes("this machine's clock")) model.onWarning(message);
      };
      // Schedules with equal client options would share their connections, although these are in different processes.
      const onEvent = () => undefined;
      await startSchedule({ bootstrap, topic: TOPIC, name: "tick", cron: "* * * * * *", onWarning, onEvent });
      this.#declaredMs = Math.min(this.#declaredMs, Date.now() - clockAheadMs);
    };
    while (this.#running.length < plan.schedulers) {
      const clockAheadMs = plan.clocksAheadMs[this.#starts++ % plan.clocksAheadMs.length]!;
      this.#running.push(this.processes.spawn({ clockAheadMs }));
      world.time.after(0, () => void declare(clockAheadMs), this.#running.at(-1)!.owner);
    }
  }
}
