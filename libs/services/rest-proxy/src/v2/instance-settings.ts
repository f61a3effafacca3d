import { HttpError } from "@moldau/services-kit";
import { nullish, type Static, Type } from "@moldau/validation";
import { Code } from "../api/errors";
import { configValue, name, text } from "../api/fields";
import type { InstanceSettings } from "../consumers/instance";
import { formats } from "./media-types";

/** Additional fields are allowed, because clients send the keys of other proxies too. Source: CreateConsumerInstanceRequest. */
export const instanceRequest = Type.Object({
  id: nullish(name),
  name: nullish(name),
  format: nullish(text),
  "auto.offset.reset": nullish(text),
  "auto.commit.enable": nullish(configValue),
  "enable.auto.commit": nullish(configValue),
  "isolation.level": nullish(text),
  "fetch.min.bytes": nullish(configValue),
  "consumer.request.timeout.ms": nullish(configValue),
});

type Request = Static<typeof instanceRequest>;

const resets = {
  earliest: "earliest",
  latest: "latest",
  none: "none",
  smallest: "earliest",
  largest: "latest",
} as const;

export function settingsOf(request: Request): Omit<InstanceSettings, "group" | "name"> {
  const read = (key: keyof Request, expected: string, isValid: (value: string) => boolean): string | undefined => {
    const value = request[key]?.toString().toLowerCase();
    if (value === undefined || isValid(value)) return value;
    throw new HttpError(Code.INVALID_CONSUMER_CONFIG, `${key} must be ${expected}`);
  };
  const word = <const T extends string>(key: keyof Request, words: readonly T[]) =>
    read(key, `one of ${words.join(", ")}`, (value) => words.includes(value as T)) as T | undefined;
  const number = (key: keyof Request): number | undefined => {
    const value = Number(read(key, "a whole number, or -1 for the default", (each) => /^(?:-1|\d+)$/.test(each)));
    return value >= 0 ? value : undefined;
  };
  const reset = word("auto.offset.reset", Object.keys(resets) as (keyof typeof resets)[]);
  const commits = word("auto.commit.enable", ["true", "false"]) ?? word("enable.auto.commit", ["true", "false"]);
  return {
    format: word("format", formats) ?? "binary",
    offsetReset: reset && resets[reset],
    isolation: word("isolation.level", ["read_committed", "read_uncommitted"]),
    commitsItself: commits && commits === "true",
    bytesMin: number("fetch.min.bytes") ?? 0,
    waitMs: number("consumer.request.timeout.ms"),
  };
}
