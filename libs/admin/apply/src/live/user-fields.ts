// The fields of a KafkaUser that concern its Secret. Files may have any values there, because only the operator uses them.
import { type Static, strictObject, stringMap, Type } from "@moldau/validation";

const texts = (description: string) => Type.Optional(stringMap(Type.String(), { description }));
const days = (description: string) => Type.Optional(Type.Integer({ minimum: 1, maximum: 3_650, description }));
const metadata = strictObject({
  labels: texts("Labels of the user's Secret."),
  annotations: texts("Annotations of the user's Secret."),
});

export const USER_FIELDS = {
  template: Type.Optional(
    strictObject(
      { secret: Type.Optional(strictObject({ metadata: Type.Optional(metadata) })) },
      { description: "Additions to the user's Secret." },
    ),
  ),
  validityDays: days("How long the certificate of a user of the type tls is valid. Default: 365."),
  renewalDays: days("How long before its expiry the certificate is renewed. Default: a third of its life."),
};

export const userFields = Type.Object(USER_FIELDS);
export type UserFields = Static<typeof userFields>;
