// Removes legitimate differences between two clusters from answers: generated ids, ports, the time.

const zeroUuid = "AAAAAAAAAAAAAAAAAAAAAA";
const uuidFields = new Set(["topicId", "voterDirectoryId", "replicaDirectoryId", "clientInstanceId"]);
/** Numbers assigned by a broker, by field; the values below mean "none". */
const handedOut: Record<string, string> = {
  producerId: "producer",
  sessionId: "session",
  subscriptionId: "subscription",
};
const strangersFrom = 900_000;
const timeNow = { from: 1.6e12, to: 1e13 };
const longUuid = /[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g;
/** Generated parts of delegation tokens. */
const tokenFields: Record<string, string> = { tokenId: "token", hmac: "HMAC" };
/** Lists whose order matters. */
const ordered = new Set(["synonyms", "replicaNodes", "replicas", "isrNodes", "addingReplicas", "removingReplicas"]);

/** One per cluster: replaces generated values by names in order of appearance. */
export class Normaliser {
  private readonly names = new Map<string, string>();
  private readonly counts = new Map<string, number>();

  /** Records the names of topic ids. */
  learnTopics(value: unknown): void {
    if (Array.isArray(value)) return value.forEach((each) => this.learnTopics(each));
    if (value === null || typeof value !== "object" || value instanceof Uint8Array) return;
    const { topicId, name, topicName } = value as Record<string, unknown>;
    const called = name ?? topicName;
    if (typeof topicId === "string" && topicId !== zeroUuid && typeof called === "string" && called !== "") {
      this.names.set(topicId, `<id of ${called}>`);
    }
    Object.values(value).forEach((each) => this.learnTopics(each));
  }

  /** The answer as comparable data: bytes as hexadecimal text, lists sorted if their order does not matter. */
  plain(value: unknown, field = ""): unknown {
    if (typeof value === "bigint") return String(value);
    if (value instanceof Uint8Array) {
      const hex = Buffer.from(value).toString("hex");
      return field in tokenFields && hex !== "" ? this.name(tokenFields[field]!, hex) : this.text(hex);
    }
    if (Array.isArray(value)) {
      const list = value.map((each) => this.plain(each, field));
      if (ordered.has(field)) return list;
      return list
        .map((each) => [JSON.stringify(each), each] as const)
        .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
        .map(([, each]) => each);
    }
    if (value !== null && typeof value === "object") {
      return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, this.plain(each, name)]));
    }
    if (typeof value === "string") return this.string(value, field);
    if (typeof value === "number") return this.number(value, field);
    return value;
  }

  private string(value: string, field: string): string {
    if (uuidFields.has(field)) return this.names.get(value) ?? (value === zeroUuid ? "<no id>" : value);
    if (field === "clusterId") return "<cluster>";
    if (field === "logDir") return "<directory>";
    if (field in tokenFields && value !== "") return this.name(tokenFields[field]!, value);
    return this.text(value);
  }

  private text(value: string): string {
    return value
      .replace(longUuid, (uuid) => this.name("uuid", uuid))
      .replace(/127\.0\.0\.1:\d+/g, "<address>")
      .replace(/^Request Request\(.*/s, "<request>");
  }

  private number(value: number, field: string): number | string {
    const kind = handedOut[field];
    if (kind !== undefined && value >= (kind === "producer" ? 0 : 1) && value < strangersFrom)
      return this.name(kind, value);
    if (kind !== undefined && kind !== "producer" && value > 0) return this.name(kind, value);
    if (field === "port" && value > 0) return "<port>";
    if (field === "sessionLifetimeMs" && value > 0) return "<lifetime>";
    if (field === "totalBytes" || field === "usableBytes") return value > 0 ? "<bytes>" : value;
    if (value > timeNow.from && value < timeNow.to) return "<now>";
    return value;
  }

  private name(kind: string, value: string | number): string {
    const key = `${kind} ${value}`;
    const known = this.names.get(key);
    if (known !== undefined) return known;
    const count = (this.counts.get(kind) ?? 0) + 1;
    this.counts.set(kind, count);
    const name = `<${kind} ${count}>`;
    this.names.set(key, name);
    return name;
  }
}
