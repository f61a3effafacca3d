import { SchemaError } from "@moldau/schema-language";

export class AvroError extends SchemaError {
  override name = "AvroError";
}
