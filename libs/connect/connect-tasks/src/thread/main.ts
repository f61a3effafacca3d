// The program of a thread. It runs the jobs that the main thread sends, one at a time.
import { parentPort, workerData } from "node:worker_threads";
import { failureOf } from "../connector/failures";
import { runJob } from "../jobs/run-job";
import type { FromThread, Request, ThreadData, ToThread } from "../messages";
import { redactor } from "../secrets";
import { createAccess } from "./access";
import { loadPlugins } from "./plugins";
import { Scope, type ThreadServices } from "./scope";

const port = parentPort!;
const data = workerData as ThreadData;
const post = (message: FromThread): void => port.postMessage(message);

const requests = new Map<number, (response: Extract<ToThread, { type: "response" }>) => void>();
let lastRequestId = 0;
let scope: Scope | undefined;

function request(name: Request): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    requests.set(++lastRequestId, ({ value, error }) =>
      error === undefined ? resolve(value) : reject(new Error(error)),
    );
    post({ type: "request", id: lastRequestId, name });
  });
}

const { sasl } = data.client;
const services: ThreadServices = {
  ...data,
  client: {
    ...data.client,
    sasl: sasl?.mechanism === "OAUTHBEARER" ? { ...sasl, token: async () => (await request("token"))! } : sasl,
  },
  access: createAccess(data.config),
  catalog: loadPlugins(data.config["plugin.path"]),
  confirmOwnership: async () => void (await request("ownership")),
};

async function run({ job, isExactlyOnce }: Extract<ToThread, { type: "job" }>): Promise<void> {
  // What an ended job logs must not be mistaken for the next job's, whose secrets are different.
  const own: Scope = new Scope(services, (event) => (scope === own ? post(event) : undefined), redactor(job.secrets));
  own.isExactlyOnce = isExactlyOnce;
  scope = own;
  try {
    post({ type: "done", result: await runJob(job, own).finally(() => own.close()) });
  } catch (error) {
    post({ type: "failed", failure: { ...failureOf(error), repeatsRecords: own.repeatsRecords } });
  }
}

port.on("message", (message: ToThread) => {
  switch (message.type) {
    case "job":
      return void run(message);
    case "pause":
      return scope?.setPaused(message.isPaused);
    case "watch":
      if (scope) scope.spans.isWatched = message.isWatched;
      return;
    case "forgetTopics":
      return scope?.forgetTopics();
    case "stop":
      return scope?.stop();
    case "response":
      requests.get(message.id)?.(message);
      return void requests.delete(message.id);
  }
});
