// What the start script of bitnami/kafka derives from its variables. Source: libkafka.sh and kafka-env.sh in bitnami/containers.
// The image's default accounts are deliberately not created, because their password is public.
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ImageSetup } from "./image-setup";
import { splitList } from "@moldau/config-keys";
import { bitnamiDirectories, mountedJaasFile } from "./mounted-files";

type Account = readonly [name: string, password: string];

const saslVariable = /^KAFKA_(CLIENT_(USERS|PASSWORDS)|(INTER_BROKER|CONTROLLER)_(USER|PASSWORD))(_FILE)?$/;
const tlsVariable = /^KAFKA_(CERTIFICATE_PASSWORD|TLS_(TYPE|TRUSTSTORE_FILE|(\w+_)?CLIENT_AUTH))(_FILE)?$/;
/** These configure only the producer.properties and consumer.properties inside the image. */
const toolsVariable = /^KAFKA_CLIENT_(LISTENER_NAME|SASL_MECHANISM)$/;
const MECHANISMS = "sasl.enabled.mechanisms";

export function isBitnamiVariable(variable: string): boolean {
  return [saslVariable, tlsVariable, toolsVariable].some((pattern) => pattern.test(variable));
}

export function applyBitnamiVariables(setup: ImageSetup): void {
  const names = Object.keys(setup.env).filter((variable) => setup.env[variable]);
  if (!names.some((variable) => variable.startsWith("KAFKA_CFG_") || isBitnamiVariable(variable))) return;
  const unused = (pattern: RegExp, why: string): void => {
    const found = names.filter((variable) => pattern.test(variable));
    if (found.length > 0) setup.findings.notes.push(`${found.join(", ")}: no effect, ${why}`);
  };
  unused(toolsVariable, "it configures only the console producer and consumer of bitnami/kafka");
  const protocols = setup.listeners().map(({ protocol }) => protocol);
  if (protocols.some((protocol) => protocol.endsWith("SSL"))) configureTls(setup);
  else unused(tlsVariable, "no listener uses TLS");
  if (protocols.some((protocol) => protocol.startsWith("SASL"))) configureSasl(setup);
  else unused(saslVariable, "no listener uses SASL");
}

/** The value of a variable, or the content of the file that `VARIABLE_FILE` names. */
function valueOf(setup: ImageSetup, variable: string): string | undefined {
  const file = setup.env[`${variable}_FILE`];
  return (file ? setup.read(file, `${variable}_FILE`) : setup.env[variable]) || undefined;
}

function configureTls(setup: ImageSetup): void {
  for (const { name, protocol } of setup.listeners()) {
    const variable = `KAFKA_TLS_${name}_CLIENT_AUTH`;
    const mode = protocol.endsWith("SSL") ? valueOf(setup, variable) : undefined;
    if (mode) setup.setDefault(`listener.name.${name.toLowerCase()}.ssl.client.auth`, mode, variable);
  }
  const hasMountedStores = configureStores(setup);
  // The image's default belongs to its own stores: with other stores there may be no CA for client certificates.
  const mode = valueOf(setup, "KAFKA_TLS_CLIENT_AUTH") ?? (hasMountedStores ? "required" : undefined);
  if (mode) setup.setDefault("ssl.client.auth", mode, "KAFKA_TLS_CLIENT_AUTH");
}

/**
 * Sets the trust store and the key store from the files in the image's `certs` directories, unless they are configured
 * explicitly. Returns whether the key store comes from there.
 */
function configureStores(setup: ImageSetup): boolean {
  const { problems } = setup.findings;
  const type = valueOf(setup, "KAFKA_TLS_TYPE")?.toUpperCase() ?? "JKS";
  if (type !== "JKS" && type !== "PEM") problems.push(`KAFKA_TLS_TYPE: "${type}" is not one of JKS, PEM`);
  const directories = bitnamiDirectories(setup.env).map((directory) => join(directory, "certs"));
  const [mounted] = directories;
  const find = (name: string) => directories.map((directory) => join(directory, name)).find(existsSync);
  const password = valueOf(setup, "KAFKA_CERTIFICATE_PASSWORD");
  const setPassword = (key: string) => password && setup.setDefault(key, password, "KAFKA_CERTIFICATE_PASSWORD");

  const truststore = valueOf(setup, "KAFKA_TLS_TRUSTSTORE_FILE") ?? find(`kafka.truststore.${type.toLowerCase()}`);
  if (truststore !== undefined && setup.value("ssl.truststore.certificates") === undefined) {
    setup.setDefault("ssl.truststore.location", truststore, "KAFKA_TLS_TRUSTSTORE_FILE");
    if (type === "JKS") setPassword("ssl.truststore.password");
  }
  setPassword("ssl.key.password");
  if (setup.value("ssl.keystore.key") !== undefined) return false;
  const location = setup.value("ssl.keystore.location");
  const files = type === "PEM" ? ["kafka.keystore.pem", "kafka.keystore.key"] : ["kafka.keystore.jks"];
  const [store, key] = files.map(find);
  const lacksPemKey = type === "PEM" && key === undefined;
  if (store === undefined || lacksPemKey || location !== undefined) {
    const isNeeded = setup
      .listeners()
      .some(({ name, protocol }) => protocol.endsWith("SSL") && !hasKeyStore(setup, name));
    if (isNeeded)
      problems.push(`KAFKA_TLS_TYPE=${type}: mount ${files.join(" and ")} in ${mounted}, or set ssl.keystore.location`);
    else if (type === "JKS" && location !== undefined && !location.endsWith(".pem"))
      setPassword("ssl.keystore.password");
    return false;
  }
  if (key === undefined) {
    setup.setDefault("ssl.keystore.location", store, "KAFKA_TLS_TYPE");
    setPassword("ssl.keystore.password");
  } else {
    setup.setDefault("ssl.keystore.certificate.chain", setup.read(store, "KAFKA_TLS_TYPE") ?? "", "KAFKA_TLS_TYPE");
    setup.setDefault("ssl.keystore.key", setup.read(key, "KAFKA_TLS_TYPE") ?? "", "KAFKA_TLS_TYPE");
  }
  return true;
}

function hasKeyStore(setup: ImageSetup, listener: string): boolean {
  const prefixes = ["", `listener.name.${listener.toLowerCase()}.`];
  return prefixes.some(
    (prefix) => setup.value(`${prefix}ssl.keystore.location`) ?? setup.value(`${prefix}ssl.keystore.key`),
  );
}

function configureSasl(setup: ImageSetup): void {
  setup.setDefault(MECHANISMS, "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512", "KAFKA_CFG_SASL_ENABLED_MECHANISMS");
  const clients = accountsOf(
    setup,
    "KAFKA_CLIENT_USERS",
    "KAFKA_CLIENT_PASSWORDS",
    (text) => text.match(/[^,;\s]+/g) ?? [],
  );
  const brokers = accountsOf(setup, "KAFKA_INTER_BROKER_USER", "KAFKA_INTER_BROKER_PASSWORD");
  const controllers = accountsOf(setup, "KAFKA_CONTROLLER_USER", "KAFKA_CONTROLLER_PASSWORD");
  const jaasFile = mountedJaasFile(setup.env);
  if (jaasFile !== undefined) setup.findings.notes.push(`PLAIN users come from ${jaasFile}, not from variables`);
  else if (clients.length === 0) {
    setup.findings.notes.push("KAFKA_CLIENT_USERS is not set: the default user of bitnami/kafka is not created");
  }
  const upper = (key: string, otherwise: string) => (setup.value(key) ?? otherwise).toUpperCase();
  const controllerMechanism = upper("sasl.mechanism.controller.protocol", "");
  const brokerMechanism = upper("sasl.mechanism.inter.broker.protocol", "");
  const controllerNames = splitList(upper("controller.listener.names", ""));
  for (const { name, protocol } of setup.listeners()) {
    if (!protocol.startsWith("SASL")) continue;
    const prefix = `listener.name.${name.toLowerCase()}.`;
    const isOfControllers = controllerNames.includes(name);
    if (isOfControllers && controllerMechanism !== "") {
      setup.setDefault(prefix + MECHANISMS, controllerMechanism, "KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL");
    }
    const isOfBrokers = name === upper("inter.broker.listener.name", "INTERNAL");
    let accounts = clients;
    if (isOfControllers) accounts = controllers;
    else if (isOfBrokers) accounts = [...clients, ...brokers];
    if (jaasFile !== undefined) continue;
    const ofBrokers = isOfBrokers ? brokers[0] : undefined;
    const own = isOfControllers ? controllers[0] : ofBrokers;
    const mechanism = isOfControllers ? controllerMechanism : brokerMechanism;
    const set = (name: string, module: string) =>
      setup.setDefault(`${prefix}${name.toLowerCase()}.sasl.jaas.config`, module, "KAFKA_CLIENT_USERS");
    if (accounts.length > 0) set("PLAIN", loginModule("plain.PlainLoginModule", own, accounts));
    if (own && mechanism.startsWith("SCRAM")) set(mechanism, loginModule("scram.ScramLoginModule", own, []));
  }
  const scramAccounts = [
    ...(upper(MECHANISMS, "").includes("SCRAM") ? clients : []),
    ...(brokerMechanism.startsWith("SCRAM") ? brokers : []),
    ...(controllerMechanism.startsWith("SCRAM") ? controllers : []),
  ];
  if (scramAccounts.length > 0 && upper("process.roles", "controller").includes("CONTROLLER")) {
    const users = JSON.stringify(Object.fromEntries(scramAccounts));
    setup.setDefault("moldau.controller.initial.users", users, "KAFKA_CLIENT_USERS");
  }
}

/** Pairs the names in the variable `users` with the passwords in the variable `passwords`. */
function accountsOf(setup: ImageSetup, users: string, passwords: string, split = (text: string) => [text]): Account[] {
  const [names, secrets] = [users, passwords].map((variable) => {
    const text = valueOf(setup, variable);
    return text === undefined ? [] : split(text);
  }) as [string[], string[]];
  // The image's default names go with a password of the user's own.
  if (names.length === 0 && secrets.length === 1) names.push(users.includes("CONTROLLER") ? "controller_user" : "user");
  if (names.length === secrets.length) return names.map((name, i) => [name, secrets[i]!]);
  // Without any password, the image would use its public default.
  if (secrets.length === 0) setup.findings.notes.push(`${users}: no effect without ${passwords}`);
  else setup.findings.problems.push(`${passwords} must have one password for each name in ${users}`);
  return [];
}

/** `own` is the account with which the node authenticates to others, and `accounts` are those that it accepts. */
function loginModule(className: string, own: Account | undefined, accounts: readonly Account[]): string {
  const quoted = (text: string) => `"${text.replace(/[\\"]/g, "\\$&")}"`;
  const options = accounts.map(([name, password]) => `${quoted(`user_${name}`)}=${quoted(password)}`);
  if (own) options.unshift(`username=${quoted(own[0])} password=${quoted(own[1])}`);
  return `org.apache.kafka.common.security.${className} required ${options.join(" ")};`;
}
