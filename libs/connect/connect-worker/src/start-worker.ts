import { type Handler, HttpError, listen, type Listener, reachable, sendError, urlOf } from "@moldau/services-kit";
import type { Logger } from "./loggers";
import { openWorker, type OpenWorker } from "./open-worker";
import type { WorkerConfig } from "./settings/worker-settings";

export interface RunningWorker {
  readonly url: string;
  /** Rejects when the worker cannot continue. */
  readonly failed: Promise<never>;
  /** Stops the tasks, and hands them to the other workers. */
  close(): Promise<void>;
}

const starting: Handler = (request, response) => {
  const message = "Worker is still starting up.";
  if (request.url === "/livez") return void response.end("{}");
  if (request.url !== "/health") return sendError(response, new HttpError(503, message, { "retry-after": "1" }));
  response.writeHead(503, { "content-type": "application/json" }).end(JSON.stringify({ status: "starting", message }));
};

/** Runs a distributed worker with Kafka Connect's REST API. Resolves when it has joined its group. */
export async function startWorker(config: WorkerConfig, log: Logger): Promise<RunningWorker> {
  const listeners: Listener[] = [];
  let worker: OpenWorker | undefined;
  const handle: Handler = (request, response) => (worker?.handle ?? starting)(request, response);
  const onProblem = ({ message }: Error) => log("warn", message);
  const close = async (): Promise<void> => {
    await Promise.all(listeners.map((listener) => listener.close()));
    await worker?.stop();
  };
  try {
    // Before the group is joined: a second process with this port must not replace the first one there.
    for (const endpoint of config.listeners) listeners.push(await listen({ ...endpoint, handle, onProblem }));
    const { host: listenerHost, tls } = config.listeners[0]!;
    const { url, port: bound } = listeners[0]!;
    const { host = reachable(listenerHost), port = bound } = config.advertised;
    worker = await openWorker({ ...config, url: urlOf({ host, port, tls }), log });
    await worker.joined();
    return { url, failed: worker.failed, close };
  } catch (error) {
    await close();
    throw error;
  }
}
