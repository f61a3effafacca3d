import type { Clock } from "@moldau/base";
import { AclOperation, AclResourceType, type Denial, wordOfCode } from "@moldau/security";
import { type AuditLog, type Logger, rateLimited } from "@moldau/telemetry";

const WINDOW_MS = 60_000;
/** Limits the lines in a minute, and thus the remembered denials, because a client may request any number of names. */
const LINES_MAX = 1_000;
const NAME_LENGTH_SHOWN = 250;

interface Recent {
  readonly untilMs: number;
  leftOut: number;
}

/** Logs authorization denials: once a minute for each principal and resource, with the number of denials that were left out since. */
export class DenialLog {
  private readonly recent = new Map<string, Recent>();

  constructor(
    private readonly log: Logger,
    private readonly clock: Pick<Clock, "monotonicMs">,
    private readonly audit?: AuditLog,
  ) {}

  add({ who: { principal, host }, operation, type, name }: Denial): void {
    const key = `${type} ${name} ${principal}`;
    const nowMs = this.clock.monotonicMs();
    const known = this.recent.get(key);
    if (known !== undefined && nowMs < known.untilMs) {
      known.leftOut++;
      return;
    }
    if (known === undefined && !this.makeRoom(nowMs)) {
      rateLimited(this.log).warn({ principal, host }, "too many requests were denied to log them all");
      return;
    }
    // The entries stay in the order of their time.
    this.recent.delete(key);
    this.recent.set(key, { untilMs: nowMs + WINDOW_MS, leftOut: 0 });
    const shown = name.length > NAME_LENGTH_SHOWN ? `${name.slice(0, NAME_LENGTH_SHOWN)}…` : name;
    const fields = {
      principal,
      host,
      operation: wordOfCode(AclOperation, operation),
      resource: `${wordOfCode(AclResourceType, type)}:${shown}`,
      ...(known === undefined || known.leftOut === 0 ? {} : { leftOut: known.leftOut }),
    };
    this.log.warn(fields, "denied: no ACL allows it, or one denies it");
    this.audit?.write({ event: "denied", ...fields });
  }

  /** Drops expired entries if the map is full, and returns whether there is room for another. */
  private makeRoom(nowMs: number): boolean {
    for (const [key, { untilMs }] of this.recent) {
      if (this.recent.size < LINES_MAX || nowMs < untilMs) break;
      this.recent.delete(key);
    }
    return this.recent.size < LINES_MAX;
  }
}
