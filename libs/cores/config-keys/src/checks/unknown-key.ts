import { nearestName } from "@moldau/base";
import { brokerConfigDefinitions, brokerDefinitionOf, topicConfigDefinitions } from "../definitions/definitions";
import { isOfAuthorizer, modeOfUndefined, withoutListener } from "../definitions/undefined-keys";

/**
 * Why a broker would store a dynamic value of this key and never read it; undefined for a key that the cluster judges itself.
 * Kafka's protocol accepts such keys for plug-ins, so the tools for people have to reject them.
 */
export function unknownBrokerKey(key: string): string | undefined {
  const isJudged = withoutListener(key) !== undefined || isOfAuthorizer(key) || modeOfUndefined(key) !== undefined;
  if (isJudged || brokerDefinitionOf(key) !== undefined) return undefined;
  const meant = topicConfigDefinitions.get(key)?.synonyms[0]?.key ?? nearestName(key, brokerConfigDefinitions.keys());
  const remedy = meant ? `did you mean ${meant}?` : "if a plug-in of Apache Kafka reads it, set it with kafka-configs";
  return `${key} is not a broker configuration key; ${remedy}`;
}
