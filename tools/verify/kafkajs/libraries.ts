import * as replacement from "@moldau/kafkajs";
import * as original from "kafkajs";

/** The tests are written against the declarations of kafkajs. */
export type Library = Pick<typeof original, "Kafka" | "Partitioners">;

export const libraries = { kafkajs: original, moldau: replacement } satisfies Record<string, Library>;
