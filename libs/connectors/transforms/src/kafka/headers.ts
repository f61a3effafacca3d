import { cachedBySchema, ConfigError, defineTransform, type Header, Schemas } from "@moldau/connect";
import {
  entriesOf,
  fieldReader,
  KAFKA_PACKAGE,
  nullKeys,
  requireField,
  requireStructSchema,
  sides,
  structOf,
  withFields,
} from "../key-or-value";

export const dropHeaders = defineTransform({
  name: `${KAFKA_PACKAGE}.DropHeaders`,
  documentation: "Removes headers.",
  config: { headers: { type: "list", required: true, documentation: "The names of the headers." } },
  create:
    ({ headers }) =>
    (record) => ({ ...record, headers: record.headers?.filter(({ key }) => !headers.includes(key)) }),
});

export const insertHeader = defineTransform({
  name: `${KAFKA_PACKAGE}.InsertHeader`,
  documentation: "Adds a header with a constant.",
  config: {
    header: { type: "string", required: true, documentation: "The name of the header." },
    "value.literal": { type: "string", required: true, documentation: "Its value, as a string." },
  },
  create(config) {
    const header: Header = { key: config.header, value: config["value.literal"], schema: Schemas.string() };
    return (record) => ({ ...record, headers: [...(record.headers ?? []), header] });
  },
});

export const headerFrom = sides.map((side) =>
  defineTransform({
    name: `${KAFKA_PACKAGE}.HeaderFrom$${side.name}`,
    documentation: "Moves or copies fields to headers.",
    config: {
      fields: { type: "list", required: true, documentation: "The fields." },
      headers: { type: "list", required: true, documentation: "The names of their headers, in the same order." },
      operation: {
        type: "string",
        values: ["move", "copy"],
        required: true,
        documentation: "Whether the fields stay.",
      },
      ...nullKeys,
    },
    create(config) {
      const { fields } = config;
      if (fields.length !== config.headers.length) {
        throw new ConfigError("fields and headers must have the same number of elements.", { key: "headers" });
      }
      const read = fieldReader(config);
      const planOf = cachedBySchema((schema) => {
        const struct = requireStructSchema(schema, "HeaderFrom");
        return {
          schemas: fields.map((name) => requireField(struct, name).schema),
          rest: withFields(
            { ...schema, optional: false },
            struct.fields.filter(({ name }) => !fields.includes(name)),
          ),
        };
      });
      return (record) => {
        const datum = side.get(record);
        const values = new Map(entriesOf(datum, read, "HeaderFrom"));
        const plan = datum.schema && planOf(datum.schema);
        const added = config.headers.map((key, i) => ({
          key,
          value: values.get(fields[i]!) ?? null,
          schema: plan?.schemas[i],
        }));
        const result = { ...record, headers: [...(record.headers ?? []), ...added] };
        if (config.operation === "copy") return result;
        for (const name of fields) values.delete(name);
        return side.set(result, { schema: plan?.rest, value: structOf(values) });
      };
    },
  }),
);
