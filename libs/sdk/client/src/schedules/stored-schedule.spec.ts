import { decodeSchedule, encodeSchedule } from "./stored-schedule";

const HOUR_MS = 3_600_000;
const declaration = { cron: "0 * * * *", timeZone: "UTC", missed: "latest", key: null, value: "YQ==", headers: [] };
const decode = (fields: object) =>
  decodeSchedule(JSON.stringify({ version: 1, ...declaration, writer: "w", ...fields }), "the record");

describe("a record that release 0.6 stored", () => {
  it("has the oldest declaration, and has last run at its position only if that is an occurrence", () => {
    expect(decode({ untilMs: HOUR_MS })).toMatchObject({ declaration, declaredMs: 0, lastRunMs: HOUR_MS });
    expect(decode({ untilMs: HOUR_MS + 1 })).toMatchObject({ untilMs: HOUR_MS + 1, lastRunMs: undefined });
  });

  it("keeps its meaning when it is written again", () => {
    const paused = { ...decode({ untilMs: HOUR_MS }), isPaused: true };
    expect(decodeSchedule(encodeSchedule(paused), "the record")).toEqual(paused);
  });

  it("is not moved back over the jobs that it has not listed as early", () => {
    const fields = { declaredMs: 5, returnToMs: 7, lastRunAsOfMs: HOUR_MS };
    expect([1, 2].map((hours) => decode({ untilMs: hours * HOUR_MS, ...fields }).returnToMs)).toEqual([7, undefined]);
  });
});
