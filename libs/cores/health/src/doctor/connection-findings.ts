import { type Diagnosis, diagnosis } from "@moldau/problems";

const DAY_MS = 86_400_000;
/** Enough to have a new certificate issued, even where people have to do it. */
const EXPIRES_WARNING_DAYS = 30;

interface ConnectionReport {
  address: string;
  error: { message: string } | null;
  tls?: { protocol: string; subject: string; issuer: string; expiresAtMs: number } | undefined;
}

/** Certificates and authentication. `reword` replaces the client's options in an error by those that the user can set. */
export function connectionFindings(
  reports: readonly ConnectionReport[],
  { user, nowMs, reword }: { user: string | undefined; nowMs: number; reword: (message: string) => string },
): Diagnosis[] {
  return reports.flatMap(({ address, error, tls }): Diagnosis[] => {
    if (error !== null) {
      // The client's texts have the cause first, then the remedy.
      const [message, ...remedy] = reword(error.message).split("; ");
      return [diagnosis("connection-failed", { message: message!, remedy: remedy.join("; ") })];
    }
    const login = user === undefined ? "not authenticated" : `authenticated as ${user}`;
    if (tls === undefined) {
      return [{ check: "connection", level: "ok", message: `${address}: not encrypted, ${login}` }];
    }
    const days = Math.floor((tls.expiresAtMs - nowMs) / DAY_MS);
    const findings: Diagnosis[] = [
      {
        check: "connection",
        level: "ok",
        message: `${address}: ${tls.protocol}, certificate of ${tls.subject}, ${login}`,
      },
    ];
    if (days < EXPIRES_WARNING_DAYS)
      findings.push(diagnosis("listener-certificate-expiring", { address, days, ...tls }));
    return findings;
  });
}
