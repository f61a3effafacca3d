import { timerMs } from "@moldau/base";
import { KafkaJSNumberOfRetriesExceeded } from "../api";
import { asError } from "../translate-error";
import { Membership } from "./membership";
import type { RunContext } from "./run-context";

/** Keeps the consumer in its group for one call of `run`. A transient crash is followed by a new `Membership`, until `stop`. */
export class Supervisor {
  /** Undefined after a crash or a stop. */
  membership: Membership | undefined;
  private leaving: Promise<void> | undefined;
  private crashing: Promise<void> | undefined;
  private restartTimer: NodeJS.Timeout | undefined;
  private isStopped = false;

  constructor(private readonly context: RunContext) {}

  /** Resolves after the first join, or after the CRASH event. */
  async start(): Promise<void> {
    this.context.session.logger.info("Starting", { groupId: this.context.config.groupId });
    this.leaving = undefined;
    this.membership = new Membership(this.context, (error) => void (this.crashing = this.crash(error)));
    await this.membership.joined;
    await this.crashing;
  }

  stop(): Promise<void> {
    this.isStopped = true;
    clearTimeout(this.restartTimer);
    return this.leave();
  }

  private leave(): Promise<void> {
    const { session, config } = this.context;
    return (this.leaving ??= this.membership!.leave().then(() => {
      this.membership = undefined;
      session.events.emit("STOP");
      session.logger.info("Stopped", { groupId: config.groupId });
    }));
  }

  private async crash(error: Error): Promise<void> {
    const { session, config } = this.context;
    const { groupId } = config;
    session.logger.error(`Crash: ${error.name}: ${error.message}`, {
      groupId,
      cause: error.cause && asError(error.cause).message,
      stack: error.stack,
    });
    await this.leave();
    if (!this.isStopped) await session.disconnect();
    const restart = isTransient(error) && (await this.wantsRestart(error)) && !this.isStopped;
    if (restart) {
      const retryTime = error instanceof KafkaJSNumberOfRetriesExceeded ? error.retryTime : session.retry.delayMs(0);
      session.logger.error(`Restarting the consumer in ${retryTime}ms`, { groupId, retryTime });
      this.restartTimer = setTimeout(() => void this.start(), timerMs(retryTime));
    }
    session.events.emit("CRASH", { error, groupId, restart });
  }

  private async wantsRestart(error: Error): Promise<boolean> {
    const { retry, logger } = this.context.session;
    const { restartOnFailure } = retry.options;
    try {
      return restartOnFailure === undefined || Boolean(await restartOnFailure(error));
    } catch (thrown) {
      logger.error(`restartOnFailure failed, so the consumer restarts: ${asError(thrown).message}`);
      return true;
    }
  }
}

/** Returns true if the retries ran out, or if the innermost cause of the error is retriable. */
function isTransient(error: Error): boolean {
  // The iteration of a set includes what is added meanwhile, and ends at a cycle.
  const chain = new Set<Error & { retriable?: boolean }>([error]);
  for (const { cause } of chain) if (cause) chain.add(asError(cause));
  return error instanceof KafkaJSNumberOfRetriesExceeded || [...chain].at(-1)!.retriable === true;
}
