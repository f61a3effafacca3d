import { addTo } from "@moldau/base";
import { listed } from "@moldau/problems";

/** Problems of one kind get a line each, up to this number. */
const LINES_MAX = 3;

interface Reported {
  id?: string | undefined;
  level: string;
  subject?: string;
  tenant?: string | undefined;
  message: string;
}

/**
 * Shortens a list of problems for display. Problems are of one kind if they have the same id and level. If a kind has more than
 * `LINES_MAX`, only its first problem remains, and its message names the subjects of the others. The problems of tenants form
 * separate kinds, so that they cannot hide the cluster's own.
 */
export function foldKinds<T extends Reported>(problems: readonly T[]): T[] {
  const kinds = new Map<string | T, T[]>();
  const kindOf = (each: T) => (each.id === undefined ? each : `${each.id} ${each.level} ${each.tenant === undefined}`);
  for (const each of problems) addTo(kinds, kindOf(each), each);
  return problems.flatMap((each) => {
    const kind = kinds.get(kindOf(each))!;
    if (kind.length <= LINES_MAX) return each;
    if (each !== kind[0]) return [];
    const subjects = new Set(
      kind.flatMap(({ subject, tenant }) => {
        if (tenant !== each.tenant) return `${subject ? `${subject} of ` : ""}tenant ${tenant}`;
        return subject && subject !== each.subject ? subject : [];
      }),
    );
    // Users choose these names, and an administrator's terminal prints them.
    const others = subjects.size > 0 ? `, for ${listed([...subjects]).replace(/\p{Cc}/gu, " ")}` : "";
    const more = `and ${kind.length - 1} more of this kind${others}; --output json lists them`;
    return { ...each, message: `${each.message} (${more})` };
  });
}
