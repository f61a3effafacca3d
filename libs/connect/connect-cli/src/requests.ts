// Requests that several commands send.
import { type Session, usageError } from "@moldau/admin-kit";
import { connectorPath } from "@moldau/http-client";
import type { ConnectorFile } from "./connector-file";
import type { Verification } from "./views";
import { ResponseError, type WorkerApi } from "./worker-api";

type Outcome = { state: "FAILED"; message: string } | ({ state: "COMPLETE" } & Verification);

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

interface VerificationRequest {
  readonly connector: string;
  readonly route: "verifications" | "copies" | "repairs";
  readonly table: string;
  readonly sink: string | undefined;
}

export async function runVerification(
  { session, api }: { session: Session; api: WorkerApi },
  { connector, route, ...body }: VerificationRequest,
  onProgress: (text: string) => Promise<void>,
): Promise<Outcome> {
  type View = { id: string } & (Outcome | { state: "RUNNING"; progress: string });
  const path = `${connectorPath(connector)}/verifications`;
  let view = await api.call<View>("POST", `${connectorPath(connector)}/${route}`, body);
  for (let polls = 1; view.state === "RUNNING"; view = await api.call<View>("GET", `${path}/${view.id}`)) {
    if (polls++ % POLLS_PER_PROGRESS === 0) await onProgress(view.progress);
    await session.terminal.sleep(POLL_MS, new AbortController().signal);
  }
  return view;
}

/** Undefined after a 404 response. */
export function optional<T>(response: Promise<T>): Promise<T | undefined> {
  return response.catch((error: unknown) => {
    if (error instanceof ResponseError && error.status === 404) return undefined;
    throw error;
  });
}
