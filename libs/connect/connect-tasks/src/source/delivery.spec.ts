import { readRuntimeConfig } from "../keys/runtime-keys";
import { deliversExactlyOnce } from "./delivery";

const OWN = { "producer.override.sasl.jaas.config": "…" };

it.each([
  [undefined, true, { "producer.override.linger.ms": "5" }, true],
  [undefined, false, {}, false],
  [undefined, true, OWN, false],
  [undefined, true, { ...OWN, "exactly.once.support": "required" }, true],
  ["enabled", false, OWN, true],
  ["preparing", true, {}, false],
  ["disabled", true, {}, false],
])(
  "with the support %s and the group's default %s, %j is exactly-once: %s",
  (support, isGroupDefault, keys, result) => {
    const { config } = readRuntimeConfig(support ? { "exactly.once.source.support": support } : {});
    expect(deliversExactlyOnce(keys, { config, isGroupDefault })).toBe(result);
  },
);
