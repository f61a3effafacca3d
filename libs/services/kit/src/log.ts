/** Where a service writes its log. */
export type Log = (level: "info" | "warn", message: string) => void;
