import { timerMs } from "@moldau/base";

/** Lets a `poll` wait until there is news. */
export class Waker {
  private wakeUp: (() => void) | undefined;

  wake(): void {
    this.wakeUp?.();
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        clearTimeout(timer);
        this.wakeUp = undefined;
        resolve();
      };
      const timer = setTimeout(done, timerMs(ms));
      this.wakeUp = done;
    });
  }
}
