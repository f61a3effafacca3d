/** A key that holds for one listener, and perhaps for one of its mechanisms: `listener.name.NAME.[MECHANISM.]KEY`. */
export interface ListenerKey {
  /** The listener's name in lower case, as Kafka looks it up. */
  readonly listener: string;
  readonly mechanism: string | undefined;
  readonly key: string;
}

/** Security keys, which each listener may have for itself. Source: ChannelBuilders.channelBuilderConfigs. */
const ofListener = /^((ssl|sasl)\..+|principal\.builder\.class|connections\.max\.reauth\.ms)$/;

/** Reads a listener's security key; undefined for all other keys. */
export function listenerKeyOf(name: string): ListenerKey | undefined {
  const [, listener, rest] = /^listener\.name\.([^.]+)\.(.+)$/.exec(name) ?? [];
  if (listener === undefined || rest === undefined) return undefined;
  if (ofListener.test(rest)) return { listener, mechanism: undefined, key: rest };
  const dot = rest.indexOf(".");
  const key = rest.slice(dot + 1);
  return dot > 0 && ofListener.test(key) ? { listener, mechanism: rest.slice(0, dot), key } : undefined;
}
