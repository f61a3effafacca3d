// A shell script: what commands print for other programs, and their exit statuses.
import { installation, moldau, type Observations, prepare, statusOf } from "./user";

export async function observeCommands(): Promise<Observations> {
  const seen: Observations = {};
  await prepare("topic create lines --partitions 1");
  await prepare("produce lines", "tea\nrice\n");
  seen["consume"] = await moldau("consume lines --group script --offset beginning --count 2");
  for (const line of [
    "topic create lines",
    "topic describe absent",
    "topic list --no-such-flag",
    "group describe script",
  ])
    seen[line] = await statusOf(line);
  if (installation.minor < 2) return seen;
  const { status, output } = await moldau(
    `trace lines --json --seconds 1 --admin ${new URL(installation.adminUrl).host}`,
  );
  return { ...seen, "trace of a quiet topic": { status, traces: (JSON.parse(output) as unknown[]).length } };
}
