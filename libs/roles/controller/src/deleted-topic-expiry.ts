import { type ControlSettings, expireDeletedTopics } from "@moldau/control";
import type { RoleContext } from "@moldau/host";
import { timerMs } from "@moldau/base";
import { type ControllerQueue, isTemporaryFailure } from "./metadata/controller-queue";

/** Ends the grace periods of deleted topics. The queue rejects the decision unless this controller is active. */
export function startDeletedTopicExpiry(
  { config, clock, telemetry: { log } }: RoleContext<"controller">,
  { queue, settings }: { queue: Pick<ControllerQueue, "decide">; settings: ControlSettings },
): { stop(): void } {
  async function expire(): Promise<void> {
    try {
      const { reply } = await queue.decide((image) => expireDeletedTopics(image, settings, clock.nowMs()));
      for (const topic of reply) log.info({ topic }, "the grace period of a deleted topic has ended");
    } catch (error) {
      if (!isTemporaryFailure(error)) log.error({ err: error }, "cannot end the grace periods of deleted topics");
    }
  }
  const timer = setInterval(() => void expire(), timerMs(config.number("remote.log.manager.task.interval.ms"))).unref();
  return { stop: () => clearInterval(timer) };
}
