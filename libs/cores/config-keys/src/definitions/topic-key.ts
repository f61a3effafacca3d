// The declaration of a topic's key. Its default, its range, the broker keys that set its default, and its treatment by mirrors
// are in one row, from which the definitions of the topic's key and of those broker keys are derived.
import { type ConfigDefinition, type ConfigType, definitionOf, type KeyDeclaration } from "./definition";

/** When a mirror sets the source's value on its copy of a topic. */
export type MirrorRule =
  /** It does so if the topic itself sets the key. This suits a key that only tunes the brokers. */
  | "own"
  /** It also does so if the source's value is safer than the default here, or accepts more records. The name says which that is. */
  | "own-or-higher"
  | "own-or-lower"
  | "own-or-false"
  /** It also does so if the source's brokers set the key or have another default, since applications depend on it. */
  | "inherited"
  /** It also does so if the source's brokers set the key or have a higher default. */
  | "inherited-or-higher"
  /** It always does so, since another default here would delete records after a takeover. */
  | "always"
  /** It does so if the topic is tiered, the source sets the key, and this cluster has tiered storage. */
  | "tiering"
  /** It never does so, since the key describes the source's brokers or storage. */
  | "never";

/**
 * A broker key that sets the default of a topic's key. Unless it declares otherwise, it has that key's type and range, and can be
 * changed cluster-wide.
 */
type BrokerKey = Pick<KeyDeclaration, "documentation" | "importance" | "mode"> & {
  readonly type?: "int";
  readonly min?: number | undefined;
  /** The factor that converts its value to the unit of the topic's key. */
  readonly scale?: number;
};

type TopicKeyDeclaration = KeyDeclaration & {
  readonly mirror: MirrorRule;
  /** The keys are in order of precedence. */
  readonly brokerKeys?: Readonly<Record<string, BrokerKey>>;
  readonly synonyms?: never;
};

export type TopicKeyDeclarations = Readonly<Record<string, TopicKeyDeclaration>>;

export interface TopicKeyDefinition extends ConfigDefinition {
  readonly mirror: MirrorRule;
}

/** The names of the broker keys in these rows that have one of these types. */
export type BrokerKeyName<Rows, Type extends ConfigType> = {
  [Name in keyof Rows]: Rows[Name] extends { type: infer OfTopic; brokerKeys: infer Keys }
    ? {
        [Key in keyof Keys]: (Keys[Key] extends { type: infer Own } ? Own : OfTopic) extends Type ? Key : never;
      }[keyof Keys]
    : never;
}[keyof Rows];

export function topicDefinitionOf(name: string, declared: TopicKeyDeclaration): TopicKeyDefinition {
  const { brokerKeys = {}, mirror, ...own } = declared;
  const synonyms = Object.entries(brokerKeys).map(([key, { scale = 1 }]) => ({ key, scale }));
  return { ...definitionOf(name, { ...own, synonyms }), mirror };
}

/** Only the last broker key has a default, because each of the others would otherwise hide those after it. */
export function brokerDefinitionsOf(topicKey: string, declared: TopicKeyDeclaration): ConfigDefinition[] {
  const { mirror: _mirror, onlyWhenSet: _onlyWhenSet, ...ofTopic } = topicDefinitionOf(topicKey, declared);
  return Object.entries(declared.brokerKeys ?? {}).map(([name, { scale = 1, ...own }], index) => {
    const synonyms = ofTopic.synonyms.slice(index + 1).map((later) => ({ key: later.key, scale: later.scale / scale }));
    const inOwnUnit = scale === 1 ? ofTopic.default : String(Number(ofTopic.default) / scale);
    return {
      ...ofTopic,
      name,
      mode: "cluster-wide",
      ...own,
      synonyms,
      default: synonyms.length > 0 ? null : inOwnUnit,
    };
  });
}
