/** What was in progress when a node closed a new connection without a response. */
export type EarlyStage = "TLS handshake" | "first answer" | "first request";
