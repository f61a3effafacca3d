// Saved connections: NAME.properties files that Kafka's own tools can read too, in the user's configuration folder. Only their owner
// may read them, since they contain passwords.
import { join } from "node:path";
import { usageError } from "../errors";
import type { Terminal } from "../terminal/terminal";

/** Holds the name of the profile that `moldau profile use` has chosen. */
const CURRENT = "profile";
const ENDING = ".properties";

/** The keys with which a profile reaches the admin ports of its cluster: their addresses, and three PEM texts. */
export const ADMIN_PORT_KEYS = {
  servers: "moldau.admin.servers",
  ca: "moldau.admin.ssl.ca",
  certificate: "moldau.admin.ssl.certificate",
  key: "moldau.admin.ssl.key",
} as const;

/** The folder of the user's own files, such as profiles. */
export function configFolderOf({ env }: Pick<Terminal, "env">): string {
  return join(env.XDG_CONFIG_HOME || join(env.HOME || env.USERPROFILE || ".", ".config"), "moldau");
}

export function profilePath(terminal: Pick<Terminal, "env">, name: string): string {
  if (!/^[\w][\w.-]*$/.test(name))
    throw usageError(`profile ${name}: a name may contain only letters, digits, -, _ and dots`);
  return join(configFolderOf(terminal), "profiles", `${name}${ENDING}`);
}

/** The contents of a profile. */
export async function readProfile(terminal: Terminal, name: string): Promise<string> {
  const path = profilePath(terminal, name);
  try {
    return await terminal.readFile(path);
  } catch {
    const names = await profileNames(terminal);
    const known = names.length === 0 ? "save one with moldau profile save" : `there are ${names.join(", ")}`;
    throw usageError(`there is no profile ${name}; ${known}`);
  }
}

export async function profileNames(terminal: Terminal): Promise<string[]> {
  const files = await terminal.listFiles(join(configFolderOf(terminal), "profiles"));
  return files.flatMap((file) => (file.endsWith(ENDING) ? [file.slice(0, -ENDING.length)] : [])).sort();
}

/** The profile for commands that name no cluster; undefined if none was chosen. */
export async function chosenProfile(terminal: Terminal): Promise<string | undefined> {
  const name = await terminal.readFile(join(configFolderOf(terminal), CURRENT)).catch(() => "");
  return name.trim() || undefined;
}

/** Sets the default profile. With `undefined`, commands connect to 127.0.0.1:9092 again. */
export async function chooseProfile(terminal: Terminal, name: string | undefined): Promise<void> {
  const path = join(configFolderOf(terminal), CURRENT);
  if (name === undefined) await terminal.deleteFile(path);
  else await terminal.saveFile(path, `${name}\n`);
}
