import type { GatheredFacts, PipelineFacts, ServiceSighting } from "@moldau/health";

export type FactSource = () => Partial<PipelineFacts> | Promise<Partial<PipelineFacts>>;

/**
 * Facts are the inputs of the health checks and of the pipeline graph. This is how roles contribute theirs, and how a gateway
 * obtains those of the whole cluster.
 */
export interface FactExchange {
  provide(source: FactSource): void;
  /** Works like `provide`, for facts that must outlast this process. */
  preserve(services: () => ServiceSighting[]): void;
  gather(): Promise<GatheredFacts>;
}
