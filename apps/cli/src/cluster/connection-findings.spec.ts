import { inProperties } from "@moldau/admin-kit";
import { connectionFindings } from "@moldau/health";
import { FakeClientError } from "../testing/fake-errors";
const nowMs = Date.UTC(2026, 0, 1);
const tls = { protocol: "TLSv1.3", subject: "kafka", issuer: "Example CA", expiresAtMs: nowMs + 100 * 86_400_000 };
const find = (report: Partial<Parameters<typeof connectionFindings>[0][number]>, user?: string) =>
  connectionFindings([{ address: "a:1", error: null, ...report }], { user, nowMs, reword: inProperties });

it("warns before a certificate expires", () => {
  expect(find({ tls }, "alice")).toEqual([
    { check: "connection", level: "ok", message: "a:1: TLSv1.3, certificate of kafka, authenticated as alice" },
  ]);
  expect(find({ tls: { ...tls, expiresAtMs: nowMs + 86_400_000 } })).toMatchObject([
    { level: "ok" },
    {
      level: "warning",
      message: "the certificate of kafka at a:1 expires in 1 day",
      fix: expect.stringContaining("Example CA") as string,
    },
  ]);
});

it.each([
  [
    "a:1 expects TLS; set `tls` (security.protocol=SSL)",
    "a:1 expects TLS",
    "set security.protocol=SSL, in the --command-config file or in a profile",
  ],
  [
    "a:1 has no TLS; omit `tls` (security.protocol=PLAINTEXT), or go",
    "a:1 has no TLS",
    "set security.protocol=PLAINTEXT, or go, in the --command-config file or in a profile",
  ],
  ["a:1 refused it; check the password", "a:1 refused it", "check the password"],
])("%s: cause and remedy, in the words of properties files", (said, message, fix) => {
  expect(find({ error: new FakeClientError(58, said) })).toEqual([
    { check: "connection", level: "error", message, fix, id: "connection-failed" },
  ]);
});
