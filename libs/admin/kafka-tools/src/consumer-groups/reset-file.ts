import { hintAbout, offsetRows } from "@moldau/admin-kit";
import { ToolError } from "../tool-error";

interface Planned {
  topic: string;
  partition: number;
  offset: number;
}

/**
 * Offsets by group from `topic,partition,offset` lines, or `group,topic,partition,offset` lines for several groups. The short
 * form refers to the only group on the command line.
 */
export function parseResetPlan(csv: string, groups: readonly string[]): Map<string, Planned[]> {
  const plan = new Map<string, Planned[]>();
  const rows = offsetRows(csv);
  const short = groups.length === 1 && rows[0]?.group === undefined;
  for (const row of rows) {
    const { at, topic, partition, offset } = row;
    const group = short ? groups[0] : row.group;
    if (!group || topic === "" || !/^\d+$/.test(partition) || !/^-?\d+$/.test(offset)) {
      const expected = `expected ${short ? "" : "group,"}topic,partition,offset`;
      throw new ToolError(`cannot read "${at.text}": ${expected}${hintAbout(row)}`);
    }
    const planned = plan.get(group) ?? [];
    plan.set(group, planned);
    planned.push({ topic, partition: Number(partition), offset: Number(offset) });
  }
  return plan;
}
