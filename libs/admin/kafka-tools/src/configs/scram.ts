// Accounts in kafka-configs --entity-type users. Source: org.apache.kafka.tools.ConfigCommand of Kafka 4.4.
import { KafkaError } from "@moldau/base";
import type { Admin, ScramChange, ScramMechanism } from "@moldau/client";
import { toText } from "../java-error";
import type { ToolRun } from "../tool";
import { ToolError } from "../tool-error";
import type { Changes } from "./changes";
import type { Entities } from "./entities";

const mechanisms: readonly string[] = ["SCRAM-SHA-256", "SCRAM-SHA-512"];
const ITERATIONS_MIN = 4096;

const isScram = (key: string): key is ScramMechanism => mechanisms.includes(key);

/** Whether the changes are about an account, not about quotas. Throws if they are about both. */
export function isAccountChange({ types, names }: Entities, { add, remove }: Changes): boolean {
  const keys = [...add.keys(), ...remove];
  if (types.length !== 1 || types[0] !== "users" || !keys.some(isScram)) return false;
  if (names.includes("")) {
    throw new ToolError(
      "The use of --entity-default or --user-defaults is not allowed with User SCRAM Credentials using --bootstrap-server.",
    );
  }
  if (!keys.every(isScram)) {
    throw new ToolError(
      "Cannot alter both quota and SCRAM credential configs simultaneously for 'users' using --bootstrap-server.",
    );
  }
  return true;
}

export async function alterAccount(admin: Admin, { names }: Entities, { add, remove }: Changes): Promise<void> {
  const user = names[0]!;
  const changes = [
    ...remove.map((mechanism): ScramChange => ({ user, mechanism: mechanism as ScramMechanism, delete: true })),
    ...[...add].map(([mechanism, value]) => ({ user, ...credentialOf(mechanism as ScramMechanism, value) })),
  ];
  const failed = (await admin.alterUserScramCredentials(changes)).find(({ error }) => error !== null);
  if (failed) throw failed.error as Error;
}

/** Parses `iterations=8192,password=secret`. Unlike Kafka's error, ours does not repeat the password. */
function credentialOf(
  mechanism: ScramMechanism,
  value: string,
): Pick<ScramChange & { password: string }, "mechanism" | "password"> & { iterations?: number } {
  const [, text, password] = /^(?:iterations=(-?\d*),)?password=(.*)$/s.exec(value) ?? [];
  if (password === undefined) {
    throw new ToolError(
      `Invalid credential property ${mechanism}: write it as ${mechanism}=[iterations=8192,password=…]`,
    );
  }
  if (text === undefined || text === "-1") return { mechanism, password };
  const iterations = Number(text);
  if (iterations < ITERATIONS_MIN) {
    throw new ToolError(
      `Iterations ${iterations} is less than the minimum ${ITERATIONS_MIN} required for ${mechanism}`,
    );
  }
  return { mechanism, password, iterations };
}

export async function describeAccounts({ print }: ToolRun, admin: Admin, { types, names }: Entities): Promise<void> {
  if (types.length !== 1 || types[0] !== "users" || names.includes("")) return;
  for (const { user, credentials, error } of await admin.describeUserScramCredentials(
    names.length === 0 ? undefined : names,
  )) {
    if (error?.code === KafkaError.RESOURCE_NOT_FOUND) continue;
    const configs = `SCRAM credential configs for user-principal '${user}'`;
    if (error !== null) print(`Error retrieving ${configs}: ExecutionException: ${toText(error)}`);
    else
      print(
        `${configs} are ${credentials.map((each) => `${each.mechanism}=iterations=${each.iterations}`).join(", ")}`,
      );
  }
}
