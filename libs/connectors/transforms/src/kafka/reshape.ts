// Transforms that select, rename and nest fields.
import {
  cachedBySchema,
  DataError,
  defineTransform,
  type Field,
  fieldOf,
  isStruct,
  type Schema,
  Schemas,
  setField,
  type Value,
} from "@moldau/connect";
import {
  checkPairs,
  CONFLUENT_PACKAGE,
  type Datum,
  entriesOf,
  fieldReader,
  KAFKA_PACKAGE,
  nullKeys,
  onKeyOrValue,
  pairsOf,
  requireField,
  requireStruct,
  requireStructSchema,
  structOf,
  withFields,
} from "../key-or-value";
import { fieldRequirement, optionalFieldsKey } from "./hidden-fields";

export const extractField = onKeyOrValue({
  name: "ExtractField",
  documentation: "Replaces a struct with one of its fields.",
  config: {
    field: { type: "string", required: true, documentation: "The field to keep." },
    "field.syntax.version": {
      type: "string",
      values: ["V1", "V2"],
      default: "V1",
      documentation: "With V2, dots separate nested fields, and backticks quote a name with dots (KIP-821).",
    },
    ...nullKeys,
  },
  create(config) {
    const path = config["field.syntax.version"] === "V1" ? [config.field] : pathOf(config.field);
    const read = fieldReader(config);
    const step = ({ schema, value }: Datum, name: string): Datum => {
      const struct = value === null ? null : requireStruct(value, "ExtractField");
      if (!schema) return { schema, value: struct && fieldOf(struct, name) };
      const field = requireField(requireStructSchema(schema, "ExtractField"), name);
      return { schema: field.schema, value: struct && read(struct, field) };
    };
    return (datum) => path.reduce(step, datum);
  },
});

function pathOf(text: string): string[] {
  return [...text.matchAll(/`(.*?)(?<!\\)`(?:\.|$)|([^.]+)\.?/g)].map(
    ([, quoted, plain]) => plain ?? quoted!.replaceAll("\\`", "`"),
  );
}

export const hoistField = onKeyOrValue({
  name: "HoistField",
  documentation: "Wraps the key or the value in a struct with one field.",
  config: { field: { type: "string", required: true, documentation: "The name of the field." } },
  create({ field }) {
    const schemaOf = cachedBySchema((schema) => Schemas.struct([{ name: field, schema }]));
    return ({ schema, value }) => ({ schema: schema && schemaOf(schema), value: structOf([[field, value]]) });
  },
});

export const replaceField = onKeyOrValue({
  name: "ReplaceField",
  alsoIn: CONFLUENT_PACKAGE,
  documentation: "Removes and renames fields.",
  config: {
    exclude: { type: "list", default: [], aliases: ["blacklist"], documentation: "The fields to remove." },
    include: { type: "list", default: [], aliases: ["whitelist"], documentation: "If set, the only fields to keep." },
    renames: { type: "list", default: [], check: checkPairs, documentation: "`old:new,…`" },
    ...optionalFieldsKey,
    ...nullKeys,
  },
  hidesData: true,
  create(config) {
    const { exclude, include } = config;
    const requireExcluded = fieldRequirement("exclude", exclude, config);
    const renames = pairsOf(config.renames);
    const isKept = (name: string): boolean =>
      !exclude.includes(name) && (include.length === 0 || include.includes(name));
    const nameOf = (name: string): string => renames.get(name) ?? name;
    const read = fieldReader(config);
    const schemaOf = cachedBySchema((schema) => {
      const kept = requireStructSchema(schema, "ReplaceField").fields.filter(({ name }) => isKept(name));
      return withFields(
        schema,
        kept.map((field) => ({ name: nameOf(field.name), schema: field.schema })),
      );
    });
    return (datum) => {
      if (datum.value === null) return datum;
      const entries = entriesOf(datum, read, "ReplaceField");
      requireExcluded(entries, datum.schema);
      const kept = entries.filter(([name]) => isKept(name));
      const value = structOf(kept.map(([name, field]) => [nameOf(name), field]));
      return { schema: datum.schema && schemaOf(datum.schema), value };
    };
  },
});

export const flatten = onKeyOrValue({
  name: "Flatten",
  alsoIn: CONFLUENT_PACKAGE,
  documentation: "Replaces nested structs with fields whose names are joined. Arrays stay as they are.",
  config: { delimiter: { type: "string", default: ".", documentation: "What joins the names." }, ...nullKeys },
  create(config) {
    const { delimiter } = config;
    const fieldsOf = (schema: Schema, prefix: string, isOptional: boolean): Field[] =>
      requireStructSchema(schema, "Flatten").fields.flatMap((field) => {
        const optional = isOptional || field.schema.optional === true;
        if (field.schema.type === "struct") return fieldsOf(field.schema, prefix + field.name + delimiter, optional);
        return { name: prefix + field.name, schema: { ...field.schema, optional } };
      });
    const schemaOf = cachedBySchema((schema) =>
      withFields({ ...schema, optional: false }, fieldsOf(schema, "", schema.optional === true)),
    );
    const read = fieldReader(config);
    const collect = (datum: Datum, prefix: string, into: Record<string, Value>): Record<string, Value> => {
      for (const [index, [name, value]] of entriesOf(datum, read, "Flatten").entries()) {
        const schema = datum.schema?.type === "struct" ? datum.schema.fields[index]!.schema : undefined;
        if (isStruct(value)) collect({ schema, value }, prefix + name + delimiter, into);
        else if (Object.hasOwn(into, prefix + name)) {
          throw new DataError(`Flatten would produce the field ${prefix + name} twice. Choose another delimiter.`);
        } else if (schema?.type !== "struct") setField(into, prefix + name, value);
      }
      return into;
    };
    return (datum) =>
      datum.value === null ? datum : { schema: datum.schema && schemaOf(datum.schema), value: collect(datum, "", {}) };
  },
});

export const valueToKey = defineTransform({
  name: `${KAFKA_PACKAGE}.ValueToKey`,
  documentation: "Replaces the key with a struct of some of the value's fields.",
  config: { fields: { type: "list", required: true, documentation: "The fields of the key." }, ...nullKeys },
  create(config) {
    const read = fieldReader(config);
    const schemaOf = cachedBySchema((schema) =>
      withFields(
        undefined,
        config.fields.map((name) => requireField(requireStructSchema(schema, "ValueToKey"), name)),
      ),
    );
    return (record) => {
      const value = requireStruct(record.value, "ValueToKey");
      const keySchema = record.valueSchema && schemaOf(record.valueSchema);
      const key = keySchema
        ? structOf(keySchema.fields.map((field) => [field.name, read(value, field)]))
        : structOf(config.fields.map((name) => [name, fieldOf(value, name)]));
      return { ...record, keySchema, key };
    };
  },
});

export const setSchemaMetadata = onKeyOrValue({
  name: "SetSchemaMetadata",
  documentation: "Sets the name and the version of the schema.",
  config: {
    "schema.name": { type: "string", documentation: "The new name." },
    "schema.version": { type: "int", documentation: "The new version." },
    ...nullKeys,
  },
  create(config) {
    const read = fieldReader(config);
    const schemaOf = cachedBySchema((schema): Schema => ({
      ...schema,
      name: config["schema.name"] ?? schema.name,
      version: config["schema.version"] ?? schema.version,
    }));
    return (datum) => {
      const { schema, value } = datum;
      if (value === null && !schema) return datum;
      if (!schema) throw new DataError("SetSchemaMetadata needs a record with a schema. Check the converter.");
      const isCopied = schema.type === "struct" && value !== null;
      return {
        schema: schemaOf(schema),
        value: isCopied ? structOf(entriesOf(datum, read, "SetSchemaMetadata")) : value,
      };
    };
  },
});
