/** A schema that another one uses, under the name of the `import` or `$ref`. */
export interface NamedText {
  readonly name: string;
  readonly schema: string;
}
