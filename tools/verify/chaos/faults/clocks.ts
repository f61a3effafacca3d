// Shifts the clock of single processes with libfaketime, which reads the offset from a file. The monotonic clock stays
// right, as on a machine whose clock is set.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export class ClockSteps {
  constructor(
    private readonly directory: string,
    private readonly library: string,
  ) {
    mkdirSync(directory, { recursive: true });
  }

  environmentOf(name: string): { LD_PRELOAD: string } & Record<string, string> {
    this.step(name, 0);
    return {
      LD_PRELOAD: this.library,
      FAKETIME_TIMESTAMP_FILE: this.fileOf(name),
      FAKETIME_CACHE_DURATION: "1",
      FAKETIME_DONT_FAKE_MONOTONIC: "1",
      FAKETIME_DONT_RESET: "1",
    };
  }

  /** Shifts the process's clock by `byMs`, within about a second; 0 corrects it. */
  step(name: string, byMs: number): void {
    writeFileSync(this.fileOf(name), `${byMs < 0 ? "-" : "+"}${Math.abs(byMs) / 1000}\n`);
  }

  private fileOf(name: string): string {
    return join(this.directory, name);
  }
}
