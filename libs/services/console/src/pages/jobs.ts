import type { Admin } from "@moldau/client";
import type { JobFilter, JobRow } from "@moldau/console-api";
import { HttpError, validateInput } from "@moldau/services-kit";
import { stringEnum, Type } from "@moldau/validation";
import { httpErrorOf } from "../errors";
import { int32, nonNegative, text } from "../input";
import { filtered, pageOf, type Readers, type Writers } from "./page";
import { textsOf } from "./row-texts";

/** Each listed job is read from the log, at each refresh. */
const JOBS_MAX = 200;
const SHOWN_BYTES_MAX = 200;

const action = stringEnum(["cancel", "run"]);
const pendingState = stringEnum(["waiting", "delayed"]);
const filter = { group: text, jobId: Type.Optional(text), q: Type.Optional(text) };
const place = { topic: text, partition: int32, offset: nonNegative };

const listInput = Type.Object({ ...filter, state: Type.Optional(stringEnum(["waiting", "delayed", "running"])) });
const previewInput = Type.Object({ ...filter, state: pendingState });
const changeInput = Type.Object({ group: text, action, ...place });
const changeAllInput = Type.Object({
  group: text,
  action,
  state: pendingState,
  jobs: Type.Optional(Type.Array(Type.Object(place))),
});

const shown = (bytes: Uint8Array | null) =>
  bytes && `${Buffer.from(bytes.subarray(0, SHOWN_BYTES_MAX)).toString()}${bytes.length > SHOWN_BYTES_MAX ? "…" : ""}`;

export const jobReads: Readers<"jobs" | "all-jobs-preview"> = {
  async jobs(input, { admin }) {
    const { rows, isCut } = await firstJobs(admin, validateInput(listInput, input));
    return { ...pageOf(input, rows, textsOf.jobs), isCut };
  },

  /** Selects what the list shows for the same filter. A state alone also selects the jobs beyond the list. */
  async "all-jobs-preview"(input, { admin }) {
    const query = validateInput(previewInput, input);
    if (!query.jobId && !query.q?.trim())
      return { count: await admin.countJobs(query.group, { state: query.state }), isCut: false };
    const { rows, isCut } = await firstJobs(admin, query);
    const jobs = filtered(input, rows, textsOf.jobs).map(({ topic, partition, offset }) => ({
      topic,
      partition,
      offset,
    }));
    return { count: jobs.length, jobs, isCut };
  },
};

export const jobWrites: Writers<"job" | "all-jobs"> = {
  async job(input, { admin }) {
    const { group, action, topic, partition, offset } = validateInput(changeInput, input);
    const outcome = await admin[action === "cancel" ? "cancelJob" : "runJobNow"](group, { topic, partition, offset });
    if (outcome !== "done") throw new HttpError(409, `the job is already ${outcome}, and was not changed`);
  },

  async "all-jobs"(input, { admin }) {
    const { group, action, state, jobs } = validateInput(changeAllInput, input);
    let changed = 0;
    try {
      const change = admin[action === "cancel" ? "cancelJobs" : "runJobsNow"];
      return await change(group, jobs ?? { state }, { onProgress: ({ done }) => (changed = done) });
    } catch (error) {
      const known = httpErrorOf(error);
      if (known === undefined || changed === 0) throw error;
      throw new HttpError(known.status, `only ${changed} of the jobs were changed: ${known.message}`);
    }
  },
};

async function firstJobs(admin: Admin, { group, state, jobId }: JobFilter) {
  const jobs = await admin.listJobs(group, { state, jobIds: jobId ? [jobId] : undefined, limit: JOBS_MAX });
  const rows = jobs.map(
    ({ topic, partition, offset, state, deliveryCount, timestampMs, dueMs, key, value, jobId = null }): JobRow => ({
      ...{ jobId, topic, partition, offset, state, deliveryCount, timestampMs, dueMs },
      key: shown(key),
      value: shown(value),
    }),
  );
  return { rows, isCut: jobs.length === JOBS_MAX };
}
