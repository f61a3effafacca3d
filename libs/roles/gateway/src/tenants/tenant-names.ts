// Converts between a tenant's names and the full names of the cluster.
import { prefixedPattern, TOPIC_NAME_LENGTH_MAX, topicNameProblem } from "@moldau/base";
import { CloseConnection } from "../requests/channel";

/** The longest string of Kafka's protocol. Unit: bytes. */
export const STRING_BYTES_MAX = 0x7fff;

/** After a prefix, these invalid topic names would be valid. An escape character, which no topic has, keeps them invalid. */
const NEEDS_ESCAPE = /^!*\.{0,2}$/;
const ESCAPE = "!";
const INVALID_TOPICS = ["", ".", ".."];

export class TenantNames {
  #quoted: RegExp | undefined;

  constructor(readonly prefix: string) {}

  /** @throws CloseConnection if the result is too long for Kafka's protocol */
  full(name: string): string {
    return bounded(this.prefix + name);
  }

  /** Undefined if the name is outside the tenant. */
  local(name: string): string | undefined {
    return name.startsWith(this.prefix) ? name.slice(this.prefix.length) : undefined;
  }

  fullTopic(name: string): string {
    return this.full(needsEscape(name) ? ESCAPE + name : name);
  }

  localTopic(name: string): string | undefined {
    const local = this.local(name);
    if (local === undefined || !needsEscape(local)) return local;
    return local.startsWith(ESCAPE) ? local.slice(1) : undefined;
  }

  ownsTopic(name: string): boolean {
    // Few names are short enough to be among the invalid ones, and this check is on the path of every record.
    return name.length > this.prefix.length + 2 ? name.startsWith(this.prefix) : this.localTopic(name) !== undefined;
  }

  /** An empty pattern means that there is none. */
  fullPattern(pattern: string): string {
    return pattern === "" ? "" : bounded(prefixedPattern(this.prefix, pattern));
  }

  /** Empty for the pattern of a group member that is no user of the tenant. */
  localPattern(pattern: string): string {
    const head = prefixedPattern(this.prefix, "");
    return pattern.startsWith(head) ? pattern.slice(head.length) : "";
  }

  /** Removes the prefix from the names that a message quotes, and corrects the rules for topic names that it cites. */
  localMessage(message: string): string {
    const { prefix } = this;
    if (!message.includes(prefix)) return message;
    const invalid = INVALID_TOPICS.find((name) => message === topicNameProblem(this.fullTopic(name)));
    if (invalid !== undefined) return topicNameProblem(invalid)!;
    // The prefix must begin a word and be followed by a name, unlike a tenant's name at the end of a sentence.
    this.#quoted ??= new RegExp(
      `(?<![\\w.-]|User:)${prefix.replaceAll(".", "\\.")}(?!\\s|$)(?:${ESCAPE}(?=!*\\.{0,2}["']))?`,
      "g",
    );
    return message
      .replaceAll(prefixedPattern(prefix, ""), "")
      .replace(this.#quoted, "")
      .replace(`allowed length ${TOPIC_NAME_LENGTH_MAX}`, `allowed length ${TOPIC_NAME_LENGTH_MAX - prefix.length}`);
  }
}

function needsEscape(name: string): boolean {
  return (name.length <= 2 || name.startsWith(ESCAPE)) && NEEDS_ESCAPE.test(name);
}

function bounded(text: string): string {
  // A UTF-16 unit takes at most three bytes.
  if (3 * text.length <= STRING_BYTES_MAX || Buffer.byteLength(text) <= STRING_BYTES_MAX) return text;
  throw tooLong();
}

export function tooLong(): CloseConnection {
  return new CloseConnection(`with its tenant's prefix, a name has more than ${STRING_BYTES_MAX} bytes`, "malformed");
}
