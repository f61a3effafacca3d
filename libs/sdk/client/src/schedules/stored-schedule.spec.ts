import { decodeSchedule, encodeSchedule, isSchedule } from "./stored-schedule";
import { sendDue } from "./transitions";

const HOUR_MS = 3_600_000;
const declaration = { cron: "0 * * * *", timeZone: "UTC", missed: "latest", key: null, value: "YQ==", headers: [] };
const decode = (fields: object) =>
  decodeSchedule(JSON.stringify({ version: 1, ...declaration, writer: "w", ...fields }), "the record");

it.each(["22:05", "null", "7", '{"version":3}', '{"version":1,"cron":"0 8 * * *"}'])(
  "%s is a foreign record",
  (text) => {
    expect(isSchedule(text)).toBe(false);
  },
);

it("continues at the correct time after a fast clock of release 0.7, without repeating its jobs", () => {
  const sentEarly = [{ afterMs: 3 * HOUR_MS - 1, untilMs: 3 * HOUR_MS }];
  let stored = decode({ untilMs: 3 * HOUR_MS, lastRunAsOfMs: 3 * HOUR_MS, returnToMs: HOUR_MS, sentEarly });
  const sent = [2, 3, 4].flatMap((hours) => {
    const change = sendDue(stored, { nowMs: hours * HOUR_MS, writer: "w" });
    stored = decodeSchedule(encodeSchedule(change?.stored ?? stored), "the record");
    return change?.timesMs ?? [];
  });
  expect([sent, stored.sentEarly]).toEqual([[2 * HOUR_MS, 4 * HOUR_MS], undefined]);
});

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
    expect([1, 2].map((hours) => decode({ untilMs: hours * HOUR_MS, ...fields }).untilMs)).toEqual([7, 2 * HOUR_MS]);
  });
});
