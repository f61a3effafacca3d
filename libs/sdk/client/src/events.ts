import type { ClientEvent, ClientOptions } from "./api";

/** Passes client events to the program's `onEvent`. If that listener throws or rejects, the client warns once and continues. */
export class Events {
  private isWarned = false;

  constructor(private readonly listener: ClientOptions["onEvent"]) {}

  get hasListener(): boolean {
    return this.listener !== undefined;
  }

  emit(event: ClientEvent): void {
    if (this.listener === undefined) return;
    try {
      const result: unknown = this.listener(event);
      if (result instanceof Promise) result.catch((error: unknown) => this.warn(error));
    } catch (error) {
      this.warn(error);
    }
  }

  private warn(error: unknown): void {
    if (!this.isWarned) process.emitWarning(`the option onEvent threw ${String(error)}`);
    this.isWarned = true;
  }
}
