import { confluentJavascript } from "./registry/confluent-javascript";
import { failover } from "./registry/failover";
import { limits } from "./registry/limits";
import { onApacheKafka } from "./registry/on-apache-kafka";
import { scale } from "./registry/scale";
import { schemaDiffs } from "./registry/schema-diffs";
import { withKarapace } from "./registry/with-karapace";
import { followRestManual } from "./rest-manual";
import type { Result } from "./results";
import { serializers } from "./serializers/serializers";
import { securedValidation } from "./serializers/validation";
import { validationCost } from "./serializers/validation-cost";
import type { Stage } from "./stage";
import { NO_JOIN_DELAY, runSuite } from "./foreign-suite";
import { differential } from "./values/differential";

export interface Case {
  /** Begins with `registry` or `rest`. */
  readonly name: string;
  /** Whether `--brief` includes it. */
  readonly brief?: true;
  run(stage: Stage): Promise<Result[]>;
}

export const cases: readonly Case[] = [
  { name: "registry: failover", brief: true, run: failover },
  { name: "registry: limits", brief: true, run: limits },
  { name: "registry: scale", run: scale },
  { name: "registry: apache-kafka", run: onApacheKafka },
  { name: "registry: takeover", run: withKarapace },
  { name: "registry: confluent-javascript", run: confluentJavascript },
  {
    name: "registry: confluent-python",
    run: (stage) => runSuite(stage, "confluent-python", { config: [NO_JOIN_DELAY] }),
  },
  { name: "registry: karapace", run: (stage) => runSuite(stage, "karapace") },
  { name: "registry: schema-diffs", run: schemaDiffs },
  { name: "registry: serializers", brief: true, run: serializers },
  { name: "registry: values", brief: true, run: differential },
  { name: "registry: validation", brief: true, run: securedValidation },
  { name: "registry: cost of validation", run: validationCost },
  { name: "registry: axonops", run: (stage) => runSuite(stage, "axonops") },

  { name: "rest: manual", brief: true, run: followRestManual },
  {
    name: "rest: karapace",
    run: (stage) =>
      runSuite(stage, "karapace-rest", {
        needsRest: true,
        config: ["auto.create.topics.enable=false", "group.initial.rebalance.delay.ms=0"],
      }),
  },
];
