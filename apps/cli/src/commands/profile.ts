import { resolve } from "node:path";
import { formatProperties, parseClientFile } from "@moldau/base";
import { type Command, Option } from "commander";
import {
  chooseProfile,
  chosenProfile,
  examples,
  parseBootstrap,
  parseProperties,
  profileNames,
  profilePath,
  readProfile,
  readSettings,
  type Session,
  table,
  targetFlags,
  usageError,
} from "@moldau/admin-kit";
import { readPassword } from "../connection/read-password";

interface SaveOptions {
  user?: string;
  mechanism?: string;
  passwordFile?: string;
  tls?: boolean;
  ca?: string;
  cert?: string;
  key?: string;
}

const mechanisms = ["SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN"];

/** Saved connections to clusters. */
export function profileCommands(parent: Command, session: Session): void {
  parent
    .command("save")
    .description("save connection settings in a file that only you can read")
    .argument("<profile>", "its name")
    .option("--user <name>", "authenticate as this user; prompts for the password")
    .addOption(new Option("--mechanism <mechanism>", "SASL mechanism").choices(mechanisms).default(mechanisms[0]))
    .option("--password-file <file>", "file whose first line is the password; - is standard input")
    .option("--tls", "encrypt connections; implied by --ca, --cert and --key")
    .option("--ca <file>", "the certificate authority (CA) to trust: PEM, PKCS12 or JKS")
    .option("--cert <file>", "certificate of this client, in PEM")
    .option("--key <file>", "the client's private key, if it is not in the certificate file")
    .addHelpText(
      "after",
      examples([
        ["moldau profile save prod --bootstrap kafka:9093 --user alice --ca ca.pem", "prompts for the password"],
        ["moldau profile save prod --command-config client.properties", "reuse the settings of other clients"],
        ["moldau topic list --profile prod", "use it"],
      ]),
    )
    .action((name: string, options: SaveOptions) => save(session, parent.parent!, name, options));
  parent
    .command("use")
    .description("set the default profile for commands that do not name a cluster")
    .argument("[profile]", "its name")
    .option("--none", "go to 127.0.0.1:9092 again")
    .addHelpText("after", examples([["moldau profile use prod", "until moldau profile use --none"]]))
    .action((name: string | undefined, options: { none?: boolean }) => use(session, name, options));
  parent
    .command("list")
    .description("list profiles, without their passwords")
    .addHelpText("after", examples([["moldau profile list", "the default profile is marked with *"]]))
    .action(() => list(session));
  parent
    .command("delete")
    .description("delete a profile")
    .argument("<profile>", "its name")
    .addHelpText("after", examples([["moldau profile delete prod", "also deletes its password"]]))
    .action((name: string) => remove(session, name));
}

/** The keys whose values are paths. These are saved as absolute paths, because later commands may run in another folder. */
const PATH_KEY = /\.location$/;
/** librdkafka's `probe` and references to config providers are not paths. */
const isPath = (value: string): boolean => !/^\s*(probe\s*)?$|\$\{/.test(value);

async function save(session: Session, program: Command, name: string, options: SaveOptions): Promise<void> {
  const { terminal } = session;
  const path = profilePath(terminal, name);
  const { bootstrap, commandConfig } = targetFlags(program);
  const settings = new Map(commandConfig === undefined ? [] : parseClientFile(await terminal.readFile(commandConfig)));
  const servers = bootstrap ?? settings.get("bootstrap.servers") ?? settings.get("metadata.broker.list");
  if (servers === undefined) throw usageError("the address is missing; give it with --bootstrap");
  settings.set("bootstrap.servers", parseBootstrap(servers).join());
  for (const [key, value] of await settingsOf(session, options)) settings.set(key, value);
  for (const [key, value] of settings)
    if (PATH_KEY.test(key) && isPath(value)) settings.set(key, resolve(value.trim()));
  // Rejects what could not be used later.
  await readSettings(settings, terminal);
  await terminal.saveFile(path, formatProperties(settings));
  if (settings.get("security.protocol") === "SASL_PLAINTEXT") {
    await session.note("connections are not encrypted, so others on the network can read them; see --tls and --ca");
  }
  await session.note(`use it with --profile ${name}, or make it the default: moldau profile use ${name}`);
  await session.print({ data: { profile: name, path }, text: () => `saved profile ${name} in ${path}` });
}

async function settingsOf(session: Session, options: SaveOptions): Promise<[key: string, value: string][]> {
  const { user, mechanism = mechanisms[0]!, passwordFile: file, ca, cert, key } = options;
  const isEncrypted = options.tls === true || [ca, cert, key].some((each) => each !== undefined);
  const settings: [string, string][] = [];
  if (ca !== undefined) settings.push(...(await storeOf(session, "ssl.truststore", ca)));
  if (cert !== undefined && key === undefined) settings.push(...(await storeOf(session, "ssl.keystore", cert)));
  if (cert !== undefined && key !== undefined) {
    const [chain, own] = await Promise.all([cert, key].map((path) => session.terminal.readFile(path)));
    settings.push(["ssl.keystore.type", "PEM"], ["ssl.keystore.certificate.chain", chain!], ["ssl.keystore.key", own!]);
  }
  if (user !== undefined) {
    const password = await readPassword(session.terminal, { user, file, isNew: false });
    const module = mechanism === "PLAIN" ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
    const [name, secret] = [user, password].map((text) => text.replace(/[\\"]/g, "\\$&"));
    settings.push(
      ["sasl.mechanism", mechanism],
      [
        "sasl.jaas.config",
        `org.apache.kafka.common.security.${module} required username="${name}" password="${secret}";`,
      ],
    );
  }
  if (settings.length === 0 && !isEncrypted) return [];
  const transport = isEncrypted ? "SSL" : "PLAINTEXT";
  const protocol = user === undefined ? transport : `SASL_${transport}`;
  return [["security.protocol", protocol], ...settings];
}

/** Returns the settings for a key store or trust store. Java detects the file's type by itself, except for PEM. */
async function storeOf({ terminal }: Session, name: string, path: string): Promise<[key: string, value: string][]> {
  const isPem = await terminal.readFile(path).then(
    (text) => text.includes("-----BEGIN "),
    () => /\.(?:pem|crt|cer)$/.test(path),
  );
  return [...(isPem ? [[`${name}.type`, "PEM"] as [string, string]] : []), [`${name}.location`, path]];
}

async function use(session: Session, name: string | undefined, { none = false }: { none?: boolean }): Promise<void> {
  const hasName = name !== undefined;
  if (hasName === none) throw usageError("name a profile, or give --none");
  if (name !== undefined) await readProfile(session.terminal, name);
  await chooseProfile(session.terminal, name);
  await session.print({
    data: { profile: name ?? null },
    text: () => (name === undefined ? "commands connect to 127.0.0.1:9092 again" : `commands now use profile ${name}`),
  });
}

async function list(session: Session): Promise<void> {
  const { terminal } = session;
  const chosen = await chosenProfile(terminal);
  const profiles = await Promise.all(
    (await profileNames(terminal)).map(async (name) => {
      const settings = parseProperties(await readProfile(terminal, name));
      // A profile that cannot be used is listed too.
      const { sasl } = await readSettings(settings, terminal).catch(() => ({ sasl: undefined }));
      return {
        name,
        inUse: name === chosen,
        bootstrap: settings.get("bootstrap.servers") ?? "",
        protocol: settings.get("security.protocol") ?? "PLAINTEXT",
        user: sasl !== undefined && "username" in sasl ? sasl.username : null,
      };
    }),
  );
  if (profiles.length === 0) await session.note("no profiles yet; save one with moldau profile save NAME");
  await session.print({
    data: profiles,
    text: () =>
      table(
        ["PROFILE", "CLUSTER", "PROTOCOL", "USER"],
        profiles.map(({ name, inUse, bootstrap, protocol, user }) => [
          inUse ? `${name} *` : name,
          bootstrap,
          protocol,
          user ?? undefined,
        ]),
      ),
  });
}

async function remove(session: Session, name: string): Promise<void> {
  const { terminal } = session;
  await readProfile(terminal, name);
  await terminal.deleteFile(profilePath(terminal, name));
  if ((await chosenProfile(terminal)) === name) await chooseProfile(terminal, undefined);
  await session.print({ data: { profile: name, deleted: true }, text: () => `deleted profile ${name}` });
}
