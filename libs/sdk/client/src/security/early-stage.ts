/** What was in progress when a node closed a new connection without a word. */
export type EarlyStage = "TLS handshake" | "first answer" | "first request";
