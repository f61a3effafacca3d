import { isHiddenFromPattern, JavaPattern, KafkaError } from "@moldau/base";
import { KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";

/** The list of all topics is not asked for more often than this, and less often the longer it is. */
const AGE_MS_MIN = 2_000;
const AGE_MS_PER_TOPIC = 5;

/** The topics whose whole names match a regular expression, for groups in which the members find them. Internal ones never do. */
export class TopicPattern {
  private readonly expression: JavaPattern;
  private askedMs = 0;
  private ageMs = 0;

  /** @throws KafkaClientError if it is no regular expression */
  constructor(
    private readonly cluster: Pick<Cluster, "metadata" | "retry">,
    private readonly pattern: string,
  ) {
    try {
      this.expression = new JavaPattern(pattern);
    } catch (error) {
      throw new KafkaClientError(
        `subscribe: Invalid regular expression ${pattern}: ${(error as Error).message}`,
        KafkaError.INVALID_REGULAR_EXPRESSION,
      );
    }
  }

  async topics(): Promise<string[]> {
    const { topics } = await this.cluster.retry(() => this.cluster.metadata(null));
    this.askedMs = performance.now();
    this.ageMs = Math.max(AGE_MS_MIN, AGE_MS_PER_TOPIC * topics.length);
    return topics
      .filter(
        ({ name, isInternal, errorCode }) => errorCode === 0 && !isInternal && this.expression.matches(name ?? ""),
      )
      .map(({ name }) => name!)
      .filter((name) => !isHiddenFromPattern(this.pattern, name))
      .sort();
  }

  /** Whether other topics match than these. Looks only from time to time. */
  async hasChanged(known: readonly string[]): Promise<boolean> {
    if (performance.now() - this.askedMs < this.ageMs) return false;
    return (await this.topics()).join() !== [...known].sort().join();
  }
}
