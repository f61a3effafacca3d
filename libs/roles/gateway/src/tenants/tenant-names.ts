// Converts between a tenant's names and the full names of the cluster.
import { prefixedPattern, TOPIC_NAME_LENGTH_MAX, topicNameProblem } from "@moldau/base";
import type { TopicAlias } from "@moldau/extensions";
import { type AliasTable, NO_ALIASES } from "@moldau/tenants";
import { CloseConnection } from "../requests/channel";

/** The longest string of Kafka's protocol. Unit: bytes. */
export const STRING_BYTES_MAX = 0x7fff;

/** After a prefix, these invalid topic names would be valid. An escape character, which no topic has, keeps them invalid. */
const NEEDS_ESCAPE = /^!*\.{0,2}$/;
const ESCAPE = "!";
const INVALID_TOPICS = ["", ".", ".."];

/**
 * The names of one tenant. A *local* name is the one that its clients use, and the *full* name in the cluster is the
 * tenant's prefix followed by it. An *alias* is a local name for a topic outside the tenant that was shared with it.
 */
export class TenantNames {
  #quoted: RegExp | undefined;

  /** Without `table`, an alias is an ordinary name of the tenant, and no topic outside the tenant has a name. */
  constructor(
    readonly prefix: string,
    private readonly table: AliasTable = NO_ALIASES,
  ) {}

  /** The alias of a topic outside the tenant. */
  aliasOf(fullName: string): TopicAlias | undefined {
    return this.table === NO_ALIASES ? undefined : this.table.aliases.get(fullName);
  }

  /** The full name of the topic that an alias stands for. */
  aliasedTopic(name: string): string | undefined {
    return this.table === NO_ALIASES ? undefined : this.table.topics.get(name);
  }

  /** @throws CloseConnection if the result is too long for Kafka's protocol */
  full(name: string): string {
    return bounded(this.prefix + name);
  }

  /** Returns undefined if the name is outside the tenant. */
  local(name: string): string | undefined {
    return name.startsWith(this.prefix) ? name.slice(this.prefix.length) : undefined;
  }

  fullTopic(name: string): string {
    return this.aliasedTopic(name) ?? this.full(needsEscape(name) ? ESCAPE + name : name);
  }

  localTopic(name: string): string | undefined {
    const local = this.local(name);
    if (local === undefined) return this.aliasOf(name)?.name;
    if (!needsEscape(local)) return local;
    return local.startsWith(ESCAPE) ? local.slice(1) : undefined;
  }

  /** Whether the tenant has a name for the topic. */
  namesTopic(name: string): boolean {
    if (this.aliasOf(name) !== undefined) return true;
    // Few names are short enough to be among the invalid ones, and this check is on the path of every record.
    return name.length > this.prefix.length + 2 ? name.startsWith(this.prefix) : this.localTopic(name) !== undefined;
  }

  /** An empty pattern means that there is none. */
  fullPattern(pattern: string): string {
    return pattern === "" ? "" : bounded(prefixedPattern(this.prefix, pattern));
  }

  /** Returns an empty result for the pattern of a group member that is no user of the tenant. */
  localPattern(pattern: string): string {
    const head = prefixedPattern(this.prefix, "");
    return pattern.startsWith(head) ? pattern.slice(head.length) : "";
  }

  /** Removes the prefix from the names that a message quotes, and corrects the rules for topic names that it cites. */
  localMessage(fullMessage: string): string {
    const { prefix } = this;
    const message = this.table === NO_ALIASES ? fullMessage : this.#withAliases(fullMessage);
    if (!message.includes(prefix)) return message;
    const invalid = INVALID_TOPICS.find((name) => message === topicNameProblem(this.fullTopic(name)));
    if (invalid !== undefined) return topicNameProblem(invalid)!;
    // The prefix must begin a word and be followed by a name, unlike a tenant's name at the end of a sentence.
    this.#quoted ??= new RegExp(
      `(?<![\\w.-]|User:)${RegExp.escape(prefix)}(?!\\s|$)(?:${ESCAPE}(?=!*\\.{0,2}["']))?`,
      "g",
    );
    return message
      .replaceAll(prefixedPattern(prefix, ""), "")
      .replace(this.#quoted, "")
      .replace(`allowed length ${TOPIC_NAME_LENGTH_MAX}`, `allowed length ${TOPIC_NAME_LENGTH_MAX - prefix.length}`);
  }

  /**
   * Replaces the offered topics of tenants by their prefixed aliases, also before a partition number or a period. The name of a
   * topic of the cluster is no secret, and could equal any word.
   */
  #withAliases(message: string): string {
    return message.replace(/[\w.-]+/g, (word) => {
      const unpunctuated = word.replace(/\.$/, "");
      for (const name of [word, unpunctuated, unpunctuated.replace(/-\d+$/, "")]) {
        const alias = this.aliasOf(name);
        if (alias?.owner !== undefined) return this.prefix + alias.name + word.slice(name.length);
      }
      return word;
    });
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
