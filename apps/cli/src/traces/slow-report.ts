import { fields, plural, printable } from "@moldau/admin-kit";
import { durationText } from "@moldau/base";
import type { SlowGroup } from "@moldau/console-api";
import type { GatewayAge, Trace } from "@moldau/inspect";
import { type Drawing, ms, waterfall } from "./waterfall";

const NAMES_MAX = 5;

/** The text of `moldau trace --slow`: all causes with those that they affect, and then one trace for each. */
export function slowReport(
  causes: readonly (SlowGroup & { trace: Trace })[],
  { periodMs, youngest }: { periodMs: number; youngest: GatewayAge | undefined },
  drawing: Drawing,
): string {
  const period = `in the last ${durationText(periodMs)}${gapOf(youngest, periodMs, drawing)}`;
  if (causes.length === 0) return `no request was slow or failed ${period}`;
  const total = causes.reduce((sum, { requests }) => sum + requests, 0);
  const titleOf = ({ text }: SlowGroup) => printable(drawing.named?.(text) ?? text);
  const summaries = causes.map((group) => {
    const { share, requests, apis, delayMs, clients, topics, groups, transactionalIds, host } = group;
    const delay = group.error !== null ? "" : `, delayed by up to ${ms(delayMs)}`;
    const lists = Object.entries({
      host: host === null ? [] : [host],
      clients,
      topics,
      groups,
      transactions: transactionalIds,
    }).filter(([, names]) => names.length > 0);
    const details = fields([
      ["  requests", `${requests} (${listed(apis)})${delay}`],
      ...lists.map(([title, names]) => [`  ${title}`, listed(names)] as const),
    ]);
    return `${share < 0.005 ? "<1" : Math.round(share * 100)} % ${titleOf(group)}\n${details}`;
  });
  const examples = causes.map((group) => `${titleOf(group)}: ${waterfall(group.trace, drawing)}`);
  return [`${plural(total, "slow or failed request")} ${period}`, ...summaries, ...examples].join("\n\n");
}

function gapOf(youngest: GatewayAge | undefined, periodMs: number, { named = (text) => text }: Drawing): string {
  if (youngest === undefined || youngest.uptimeMs >= periodMs) return "";
  const age = `${Math.ceil(youngest.uptimeMs / 1_000)} s`;
  return printable(named(`; gateway ${youngest.nodeId} started ${age} ago, and has no earlier requests`));
}

function listed(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
  return printable(names.slice(0, NAMES_MAX).join(", ")) + more;
}
