// Requests that several commands send.
import { type Session, usageError } from "@moldau/admin-kit";
import { connectorPath } from "@moldau/http-client";
import type { ConnectorFile } from "./connector-file";
import type { Verification } from "./views";
import { ResponseError, type WorkerApi } from "./worker-api";

export type Outcome<Result = Verification> = { state: "FAILED"; message: string } | ({ state: "COMPLETE" } & Result);

const POLL_MS = 200;
const POLLS_PER_PROGRESS = 5;

interface ValidatedValue {
  readonly name: string;
  readonly value: string | null;
  readonly errors: readonly string[];
  readonly warnings?: readonly string[];
}

/** The worker's verdict on each key, with the values that it would add. */
export async function validatedValues(api: WorkerApi, config: ConnectorFile["config"]): Promise<ValidatedValue[]> {
  if (!config["connector.class"]) throw usageError("the configuration has no connector.class");
  const path = `/connector-plugins/${encodeURIComponent(config["connector.class"])}/config/validate`;
  const { configs } = await api.call<{ configs: { value: ValidatedValue | null }[] }>("PUT", path, config);
  return configs.flatMap(({ value }) => value ?? []);
}

export async function problemsOf(
  api: WorkerApi,
  config: ConnectorFile["config"],
): Promise<Record<"errors" | "warnings", { key: string; message: string }[]>> {
  const values = await validatedValues(api, config);
  const problems = (kind: "errors" | "warnings") =>
    values.flatMap((value) => value[kind]?.map((message) => ({ key: value.name, message })) ?? []);
  return { errors: problems("errors"), warnings: problems("warnings") };
}

interface Verifier {
  readonly connector: string;
  readonly route: "verifications" | "copies" | "repairs" | "resyncs";
  readonly sink: string | undefined;
}

type Caller = { session: Session; api: WorkerApi };
/** `finished` counts the tables of a request for several. */
type OnProgress = (text: string, finished: number) => Promise<void>;

export function runVerification(caller: Caller, request: Verifier & { table: string }, onProgress: OnProgress) {
  return follow<Verification>(caller, request, onProgress);
}

export function runVerifications(caller: Caller, request: Verifier & { tables: string[] }, onProgress: OnProgress) {
  return follow<{ tables: Outcome[] }>(caller, request, onProgress);
}

async function follow<Result>(
  { session, api }: Caller,
  { connector, route, ...body }: Verifier,
  onProgress: OnProgress,
): Promise<Outcome<Result>> {
  type Running = { state: "RUNNING"; progress: string; finished?: number };
  type View = { id: string } & (Outcome<Result> | Running);
  const path = `${connectorPath(connector)}/verifications`;
  let view = await api.call<View>("POST", `${connectorPath(connector)}/${route}`, body);
  for (let polls = 1; view.state === "RUNNING"; view = await api.call<View>("GET", `${path}/${view.id}`)) {
    const { progress, finished = 0 } = view as Running;
    if (polls++ % POLLS_PER_PROGRESS === 0) await onProgress(progress, finished);
    await session.terminal.sleep(POLL_MS, new AbortController().signal);
  }
  return view;
}

/** Returns undefined after a 404 response. */
export function optional<T>(response: Promise<T>): Promise<T | undefined> {
  return response.catch((error: unknown) => {
    if (error instanceof ResponseError && error.status === 404) return undefined;
    throw error;
  });
}
