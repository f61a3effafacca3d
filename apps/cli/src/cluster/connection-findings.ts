import type { ConnectionReport } from "@moldau/client";
import { inProperties, plural } from "@moldau/admin-kit";
import type { Finding } from "./doctor";

const DAY_MS = 86_400_000;
/** Enough to have a new certificate issued, even where people have to do it. */
const EXPIRES_WARNING_DAYS = 30;

/** Certificates and logins. `user`: who has logged in, if anybody. */
export function connectionFindings(
  reports: readonly ConnectionReport[],
  { user, nowMs }: { user: string | undefined; nowMs: number },
): Finding[] {
  return reports.flatMap(({ address, error, tls }): Finding[] => {
    if (error !== null) {
      // The client's texts have the cause first, then the remedy.
      const [message, ...remedy] = inProperties(error.message).split("; ");
      return [{ check: "connection", level: "error", message: message!, ...(remedy[0] && { fix: remedy.join("; ") }) }];
    }
    const login = user === undefined ? "not authenticated" : `authenticated as ${user}`;
    if (tls === undefined) {
      return [{ check: "connection", level: "ok", message: `${address}: not encrypted, ${login}` }];
    }
    const days = Math.floor((tls.expiresAtMs - nowMs) / DAY_MS);
    const findings: Finding[] = [
      {
        check: "connection",
        level: "ok",
        message: `${address}: ${tls.protocol}, certificate of ${tls.subject}, ${login}`,
      },
    ];
    if (days < EXPIRES_WARNING_DAYS) {
      const message = `the certificate of ${tls.subject} at ${address} expires in ${plural(days, "day")}`;
      findings.push({
        check: "connection",
        level: "warning",
        message,
        fix: `request a new certificate from ${tls.issuer}`,
      });
    }
    return findings;
  });
}
