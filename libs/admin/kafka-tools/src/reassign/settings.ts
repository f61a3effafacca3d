import type { ClientSettings } from "../tool";

/** Used by all actions of kafka-reassign-partitions. */
export const settings: ClientSettings = { clientId: "reassign-partitions-tool", controllers: true };
