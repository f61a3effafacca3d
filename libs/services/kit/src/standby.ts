// On a standby cluster, a mirror copies the topics of SQL and Connect from another cluster. Such a service must not run here,
// because its queries and connectors would do the source's work a second time. This wrapper polls whether a mirror holds the
// service's topic. It responds with an error while one does, opens the service after a takeover, and stops it again at a
// failback.
import { setTimeout as delay } from "node:timers/promises";
import { hasCode, KafkaError, timerMs } from "@moldau/base";
import { type ClientOptions, createAdmin, KafkaClientError } from "@moldau/client";
import { within } from "@moldau/timers";
import type { Log } from "./log";
import { type OpenService, unavailable } from "./start-service";

const WAITING_CHECK_MS = 1_000;
const RUNNING_CHECK_MS = 5_000;
/** An orchestrator must not restart a service that waits. */
const PROBES: readonly unknown[] = ["/livez", "/readyz", "/health", "/healthcheck"];

/** Keeps a service closed while `topic` belongs to a mirror's source, and open at all other times. */
export async function openUnlessStandby(
  { client, topic, log }: { client: ClientOptions; topic: string; log?: Log | undefined },
  open: () => Promise<OpenService>,
): Promise<Required<OpenService>> {
  const admin = createAdmin(client);
  const life = new AbortController();
  let isSupported = true;
  // Why the service is waiting; empty while it is not.
  let reason = "";
  let service: OpenService | undefined;
  const { promise: failed, reject: fail } = Promise.withResolvers<never>();
  failed.catch(() => undefined);

  /**
   * Whether a mirror holds the topic. Rejects if the cluster is unavailable. A cluster that rejects the request, such as Apache
   * Kafka, counts as having no mirror, which ends the polling.
   */
  async function mustWait(): Promise<boolean> {
    const { heldBy } = await admin.mirror({ action: "check", topic }).catch((error: unknown) => {
      if (reason !== "" || (error instanceof KafkaClientError && error.retriable)) throw error;
      isSupported = !hasCode(error, KafkaError.UNSUPPORTED_VERSION, KafkaError.CLUSTER_AUTHORIZATION_FAILED);
      return { heldBy: undefined };
    });
    if (heldBy === undefined) return false;
    const text = `This cluster is a standby: mirror ${heldBy} copies ${topic}. The service starts after a promotion or failover.`;
    if (text !== reason) log?.("info", text);
    reason = text;
    return true;
  }

  async function start(): Promise<void> {
    const opened = (service = await open());
    reason = "";
    // A failback may freeze the topic between two checks.
    opened.failed?.catch(async (error: unknown) => {
      const isHeld =
        isSupported &&
        (await within(
          WAITING_CHECK_MS,
          mustWait().catch(() => false),
          false,
        ));
      if (!isHeld && service === opened) fail(error);
    });
  }

  async function follow(): Promise<void> {
    const { signal } = life;
    while (isSupported) {
      await delay(timerMs(service ? RUNNING_CHECK_MS : WAITING_CHECK_MS), undefined, { signal, ref: false }).catch(
        () => undefined,
      );
      const isHeld = signal.aborted || (await mustWait().catch(() => undefined));
      if (signal.aborted) return;
      const running = service;
      if (isHeld === false && !running) await start();
      if (!isHeld || !running) continue;
      service = undefined;
      await running.stop();
    }
    await admin.close();
  }

  try {
    if (!(await mustWait())) await start();
  } catch (error) {
    await admin.close();
    throw error;
  }
  const following = follow().catch(fail);
  return {
    failed,
    handle(request, response) {
      if (service) service.handle(request, response);
      else if (!PROBES.includes(request.url)) unavailable(reason)(request, response);
      else
        response
          .setHeader("content-type", "application/json")
          .end(JSON.stringify({ status: "standby", message: reason }));
    },
    accept: async (socket) => (service ? service.accept?.(socket) : Promise.reject(new Error(reason))),
    renderMetrics: async () => (await service?.renderMetrics?.()) ?? "",
    joined: async () => service?.joined?.(),
    async stop() {
      life.abort();
      const running = service;
      await Promise.all([running?.stop(), admin.close(), following]);
      if (service !== running) await service?.stop();
    },
  };
}
