// Google's messages for times. `join` takes the fields of a message in their order, and `split` returns them.
import { civilDateOf, DAY_MS, daysOf } from "./times";
import { ValueError } from "./value-error";

export const protobufTimestamp = {
  join: (seconds: bigint | number, nanos: number) => Number(seconds) * 1000 + Math.floor(nanos / 1e6),
  split: (ms: number) => [BigInt(Math.floor(ms / 1000)), (((ms % 1000) + 1000) % 1000) * 1e6],
};

export const protobufDate = {
  join: (year: number, month: number, day: number) => daysOf({ year, month: month || 1, day: day || 1 }),
  split: (days: number) => {
    const { year, month, day } = civilDateOf(days);
    return [year, month, day];
  },
};

export const protobufTimeOfDay = {
  join: (hours: number, minutes: number, seconds: number, nanos: number) => {
    const ms = ((hours * 60 + minutes) * 60 + seconds) * 1000 + Math.floor(nanos / 1e6);
    if (ms < 0 || ms > DAY_MS) throw new ValueError(`${ms} does not fit TIME`);
    return ms;
  },
  split: (ms: number) => [
    Math.floor(ms / 3.6e6),
    Math.floor(ms / 6e4) % 60,
    Math.floor(ms / 1e3) % 60,
    (ms % 1e3) * 1e6,
  ],
};
