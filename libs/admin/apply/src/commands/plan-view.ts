// Formats the plan of `moldau apply` and `moldau diff`, as data for JSON and as text:
//
//   ~ topic orders
//       partitions: 3 -> 6
//       ! with more partitions, producers send a key to another partition (--allow-key-remap)
//   Plan: 0 to create, 1 to update, 0 to delete.
//
// The actions `adopt` and `forget` change only the record of who owns a resource.
import { printable } from "@moldau/admin-kit";
import { countText } from "@moldau/base";
import type { SchemaField } from "../cluster/schemas";
import type { Extra } from "../planner/extras";
import { type Plan, SECRET } from "../planner/plan";
import { shownInPlan } from "../planner/redact";
import { type Change, isDrift, keyOf, placeText } from "../planner/resource";
import { about } from "../problems";

const SIGNS = { create: "+", update: "~", delete: "-", adopt: "=", forget: "=" };
const LINE_LENGTH = 100;
const RETAINED_MAX = 10;

function shownDifferences({ type, differences, declared }: Pick<Change, "type" | "differences" | "declared">) {
  const shown = (key: string, value: string | undefined) => {
    if (value === undefined) return null;
    if (type === "schema" && key === "schema")
      return (JSON.parse(value) as SchemaField).schema.replace(/\s+/g, " ").trim();
    return type === "connector" ? shownInPlan(key, value, declared?.secretKeys) : value;
  };
  return differences.map(({ key, from, to }) => ({ key, from: shown(key, from), to: shown(key, to) }));
}

/** All that is printed of a change. It has no secrets. */
export function changeData({ action, type, name, declared, differences, risks, obstacle }: Change) {
  return {
    ...{ action, type, name, risks, obstacle },
    source: declared && placeText(declared.at),
    differences: shownDifferences({ type, differences, declared }),
    passwordFile: action === "create" ? declared?.passwordFile : undefined,
  };
}

export function planText({ changes }: Plan): string {
  const lines = changes.map(changeData).flatMap((change) => {
    const { action, differences, risks, obstacle, passwordFile } = change;
    const details = differences.flatMap(({ key, from, to }) => {
      if (key === SECRET)
        return `${change.type === "user" ? "the password" : "a secret"} is not the one that was last applied`;
      if (from && to && from.length + to.length > LINE_LENGTH) return [`${key}:`, `  - ${from}`, `  + ${to}`];
      return `${key}: ${action === "create" ? to : `${from ?? "(not set)"} -> ${to ?? "(not set)"}`}`;
    });
    if (passwordFile) details.push(`password: generated, and saved as ${passwordFile}`);
    details.push(...risks.map(({ reason, consent }) => `! ${reason} (--allow-${consent})`));
    if (obstacle) details.push(`! ${obstacle}`);
    let remark = "";
    if (action === "adopt") remark = " (unchanged; its owner is recorded)";
    if (action === "forget") remark = " (no longer owned)";
    return [`${SIGNS[action]} ${keyOf(change)}${remark}`, ...details.map((line) => `    ${line}`)];
  });
  const counts = ["create", "update", "delete"].map(
    (verb) => `${changes.filter(({ action }) => action === verb).length} to ${verb}`,
  );
  return [...lines.map(printable), changes.some(isDrift) ? `Plan: ${counts.join(", ")}.` : "No changes."].join("\n");
}

/** The warning about resources that the owner has applied earlier, and that the files no longer declare. */
export function retainedText({ retained }: Plan): string {
  const names = retained.slice(0, RETAINED_MAX).map(keyOf).join("; ") + (retained.length > RETAINED_MAX ? "; …" : "");
  return `${countText(retained.length, "resource")} of this owner ${retained.length === 1 ? "is" : "are"} not in the files, and only --prune would delete: ${names}`;
}

/** The warning about settings, credentials or ACLs that a declared resource has although no file declares them. */
export function extraText(extra: Extra): string {
  const settings = shownDifferences(extra).map(({ key, from, to }) =>
    to === null
      ? `${key}=${from} is not in the files`
      : `${key} is ${from ?? "not set"}, but a new ${extra.type} would have ${to}`,
  );
  return about(extra, `${settings.join("; ") || "it is not in the files"}; only --exact would change that`);
}
