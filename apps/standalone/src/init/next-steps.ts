// What `moldau init` prints.
import { isIPv6 } from "node:net";
import { join } from "node:path";
import { profileIn } from "./admin-profile";
import { INVENTORY_FILE } from "./cluster-folder";
import { STATE_ROOT, unitName } from "./node-files";
import { clientPortOf, type PlannedNode, withRole } from "./plan-nodes";
import type { InitResult } from "./write-cluster";

export function nextSteps(folder: string, result: InitResult): string {
  const { isNew, profile, nodes, added, recertified } = result;
  const headline = isNew ? `Created a secured cluster in ${folder}.` : `Added to the cluster in ${folder}:`;
  const paragraphs =
    added.length > 0
      ? [headline, table(folder, added, nodes), startSteps(folder, added[0]!)]
      : [
          `No node was added to the cluster in ${folder}. A host has one node of each role, and the cluster has these:`,
          table(folder, nodes, nodes),
        ];
  for (const { name, host } of recertified)
    paragraphs.push(`Copy ${join(folder, name, "tls.crt")} to ${host}, because it has further names now.`);
  if (isNew) {
    const option = profile === undefined ? `--command-config ${quoted(profileIn(folder))}` : `--profile ${profile}`;
    paragraphs.push(
      `Then use the cluster as its administrator:\n  moldau doctor ${option}\n  moldau topic create orders ${option}`,
      `Keep ${folder} private, and back it up: it has the key of the cluster's CA and the administrator's password.`,
    );
  } else paragraphs.push(`The profile ${profile ?? profileIn(folder)} is up to date.`);
  return `${[...paragraphs, ...notes(folder, result)].join("\n\n")}\n`;
}

function table(folder: string, shown: readonly PlannedNode[], all: readonly PlannedNode[]): string {
  const lastId = Math.max(0, ...withRole(all, "broker").map(({ nodeId }) => nodeId!));
  const rows = [
    ["FOLDER", "HOST", "RPC PORT", "ADMIN PORT", "CLIENT PORTS"],
    ...shown.map((node) => [
      join(folder, node.name),
      node.host,
      String(node.rpcPort),
      String(node.adminPort),
      node.role === "gateway" ? `${clientPortOf(node)}-${clientPortOf(node) + lastId}` : "",
    ]),
  ];
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  return rows
    .map((row) =>
      row
        .map((cell, i) => cell.padEnd(widths[i]!))
        .join("  ")
        .trimEnd(),
    )
    .join("\n");
}

function startSteps(folder: string, node: PlannedNode): string {
  const host = isIPv6(node.host) ? `[${node.host}]` : node.host;
  const unit = unitName(node);
  return `Copy each folder to its host, and start it there with moldau server FOLDER, or with systemd. For ${node.name}:
  on ${node.host}: useradd --system moldau; mkdir -p ${STATE_ROOT}
  here: scp -rp ${quoted(join(folder, node.name))} ${quoted(`root@${host}:${STATE_ROOT}/`)}
  on ${node.host}: cp ${STATE_ROOT}/${node.name}/${unit}.service /etc/systemd/system/ && systemctl enable --now ${unit}`;
}

function notes(folder: string, { isNew, nodes, absent, added }: InitResult): string[] {
  const count = (role: PlannedNode["role"], among = nodes) => withRole(among, role).length;
  const found: string[] = [];
  if (absent.length > 0) {
    found.push(
      `Note: these nodes have no folder here, and keep their last known ports: ${absent.map(({ name }) => name).join(", ")}.\n` +
        `If a node is gone for good, add "isRemoved": true to its entry in ${join(folder, INVENTORY_FILE)}, and run moldau init again.`,
    );
  }
  if (count("controller", added) > 0 && count("controller") % 2 === 0)
    found.push(`Note: ${count("controller")} controllers tolerate no more failures than ${count("controller") - 1}.`);
  if (isNew && count("broker") < 3)
    found.push("Note: with fewer than three brokers, the loss of one can lose acknowledged records.");
  if (isNew || count("broker", added) === 0) return found;
  found.push(
    "Note: each gateway opens a port for a new broker, at its client port plus the broker's id. Let clients reach it.",
  );
  if (count("broker") - count("broker", added) < 3)
    found.push("Note: the controllers' files have the replication factors for fewer than three brokers. Raise them.");
  return found;
}

function quoted(word: string): string {
  return /^[\w@:./\\-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
