import type { Command, Option } from "commander";
import { brokerConfigDefinitions } from "@moldau/config";
import { downDefinition } from "./background/down-command";
import { statusDefinition } from "./background/status-command";
import { upDefinition } from "./up-options";

const definitions = new Map<string, () => Command>([
  ["up", upDefinition],
  ["status", statusDefinition],
  ["down", downDefinition],
]);

/** Shell completion for the commands of a local cluster, as `word<Tab>meaning` lines. The last word is being typed. */
export function completeFlags([name = "", ...words]: readonly string[]): string {
  const options = definitions.get(name)?.().options ?? [];
  const typed = words.at(-1) ?? "";
  const awaiting = options.find(({ long, short, required }) => required && [long, short].includes(words.at(-2) ?? ""));
  const candidates = awaiting
    ? valuesOf(awaiting)
    : [...options.map(({ long, description }) => [long!, description]), ["--help", "show help"]];
  return candidates.flatMap(([word, meaning]) => (word!.startsWith(typed) ? `${word}\t${meaning}\n` : [])).join("");
}

function valuesOf({ long, argChoices = [] }: Option): string[][] {
  if (long !== "--option") return argChoices.map((choice) => [choice, ""]);
  const effective = [...brokerConfigDefinitions.values()].filter(({ inert }) => inert === undefined);
  return effective.map(({ name, documentation }) => [`${name}=`, documentation.replace(/\s+/g, " ")]);
}
