// How a server reports that it is ready: in its log, and to `moldau status` in its container.
import { setTimeout as delay } from "node:timers/promises";
import { formatAddress, timerMs } from "@moldau/base";
import type { Config } from "@moldau/config";
import { announceReady, serveStatus } from "@moldau/container";
import type { Logger } from "@moldau/telemetry";
import type { AdminServer } from "../admin-server";
import type { RunningHost } from "../host";
import type { ProcessLife } from "./process-life";

const POLL_MS_MIN = 10;
const POLL_MS_MAX = 1_000;

interface Started {
  readonly host: Pick<RunningHost, "notReady" | "kafkaAddresses">;
  readonly admin: Pick<AdminServer, "host" | "port"> | undefined;
}

interface ServerParts {
  readonly config: Config;
  readonly dataDir: string | undefined;
  readonly log: Pick<Logger, "info" | "warn">;
  readonly life: Pick<ProcessLife, "isEnding">;
}

/** Call it before the roles start, and the returned function when they have started. */
export async function reportStatus({ config, dataDir, log, life }: ServerParts): Promise<(started: Started) => void> {
  let running: Started | undefined;
  const problems = (): string[] => {
    if (life.isEnding()) return ["the node is stopping"];
    return running?.host.notReady() ?? ["the node is starting"];
  };
  await serveStatus(process.env, {
    name: `node-${config.number("node.id")}`,
    status: () => ({ dataDir, addresses: running ? addressesOf(running) : {}, problems: problems() }),
    warn: (text) => log.warn(text),
  });
  const logWhenReady = async (started: Started): Promise<void> => {
    // A short start is reported at once, and a long one costs little.
    for (let waitMs = POLL_MS_MIN; problems().length > 0; waitMs = Math.min(POLL_MS_MAX, waitMs * 1.05)) {
      if (life.isEnding()) return;
      await delay(timerMs(Math.round(waitMs)), undefined, { ref: false });
    }
    const advertised = config.given().get("advertised.listeners");
    log.info({ ...addressesOf(started), listeners: config.text("listeners"), advertised }, "ready");
    announceReady();
  };
  return (started) => void logWhenReady((running = started));
}

function addressesOf({ host, admin }: Started): Record<string, string> {
  const bootstrap = host.kafkaAddresses().join();
  return {
    ...(bootstrap !== "" && { bootstrap }),
    ...(admin && { admin: `http://${formatAddress(admin.host || "localhost", admin.port)}` }),
  };
}
