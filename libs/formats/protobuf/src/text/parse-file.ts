// A recursive-descent parser for .proto files. `tokens.take(word)` consumes the next token only if it matches, and
// `tokens.expect(word)` throws if it does not. In the resulting tree, `at` is a position in the text.
import { isOption } from "../options";
import {
  type Container,
  type Declaration,
  emptyMessage,
  type Enum,
  type Extend,
  type Field,
  FIELD_NUMBER_MAX,
  INT32_MAX,
  type Message,
  type Method,
  type Oneof,
  type Option,
  type ProtoFile,
  type Range,
  type Reserved,
  scalars,
  type Service,
  type TypeName,
} from "../proto-file";
import { bracketedOptions, optionStatement } from "./parse-options";
import { Tokens } from "./tokens";

/**
 * Reads proto2, proto3 and editions.
 * @throws SchemaError with line and column
 */
export function parseFile(text: string): ProtoFile {
  return new FileParser(new Tokens(text)).parse();
}

/** The most extension ranges that may share options. Descriptors and normalized text repeat the options for each range. */
const SHARING_RANGES_MAX = 4;

class FileParser {
  private readonly file: ProtoFile = {
    package: "",
    imports: [],
    options: [],
    messages: [],
    enums: [],
    extends: [],
    services: [],
  };

  constructor(private readonly tokens: Tokens) {}

  parse(): ProtoFile {
    const { tokens, file } = this;
    if (tokens.take("syntax")) file.syntax = this.version("syntax", ["proto2", "proto3"] as const);
    else if (tokens.take("edition")) file.edition = this.version("edition", ["2023", "2024"]);
    while (tokens.next !== "") {
      if (tokens.take(";") || this.definition(file)) continue;
      if (tokens.take("option")) file.options.push(optionStatement(tokens));
      else if (tokens.take("service")) file.services.push(this.service());
      else if (tokens.take("import")) this.import();
      else if (tokens.take("package")) this.package();
      else if (tokens.next === "syntax" || tokens.next === "edition")
        tokens.fail(`${tokens.next} has to be the first statement`);
      else tokens.expected("message, enum, service, extend, import, package or option");
    }
    return file;
  }

  private version<Version extends string>(keyword: string, known: Version[]): Version {
    this.tokens.expect("=");
    const { at } = this.tokens;
    const version = this.tokens.string() as Version;
    if (!known.includes(version))
      this.tokens.fail(`the ${keyword} has to be ${known.join(" or ")}, not ${version}`, at);
    this.tokens.expect(";");
    return version;
  }

  private import(): void {
    this.file.imports.push({ kind: this.tokens.take("public", "weak", "option") ?? "", path: this.tokens.string() });
    this.tokens.expect(";");
  }

  private package(): void {
    if (this.file.package !== "") this.tokens.fail("a file has only one package");
    if (this.tokens.next === ".") this.tokens.expected("a name");
    this.file.package = this.tokens.dottedName();
    this.tokens.expect(";");
  }

  /** Parses a message, an enum or an `extend` if one comes next, and returns whether it did. */
  private definition(container: Container): boolean {
    const { tokens } = this;
    // Edition 2024 allows `export` or `local` before a definition. In `local message = 1`, however, the words are a type and a
    // name.
    const hasVisibility =
      this.file.edition === "2024" && /^(message|enum)$/.test(tokens.peek()) && tokens.peek(2) !== "=";
    const visibility = hasVisibility ? tokens.take("export", "local") : undefined;
    if (tokens.take("message")) container.messages.push({ visibility, ...this.message(this.declaration()) });
    else if (tokens.take("enum")) container.enums.push({ visibility, ...this.enum() });
    else if (tokens.take("extend")) container.extends.push(this.extend());
    else return false;
    return true;
  }

  private declaration(): Declaration {
    return { at: this.tokens.at, name: this.tokens.identifier(), options: [] };
  }

  private typeName(): TypeName {
    return { at: this.tokens.at, name: this.tokens.dottedName("a type") };
  }

  private body({ options }: Declaration, statement: () => void): void {
    this.tokens.between("{", "}", () => {
      if (this.tokens.take("option")) options.push(optionStatement(this.tokens));
      else statement();
    });
  }

  private message({ name, at }: Declaration): Message {
    const { tokens } = this;
    const message = emptyMessage(name, at);
    this.body(message, () => {
      if (this.definition(message)) return;
      if (tokens.take("oneof")) message.oneofs.push(this.oneof());
      else if (tokens.take("reserved")) message.reserved.push(this.reserved(FIELD_NUMBER_MAX));
      else if (tokens.take("extensions")) message.extensionRanges.push(this.extensionRanges());
      else message.fields.push(this.field("message"));
    });
    return message;
  }

  private extensionRanges(): Message["extensionRanges"][number] {
    const { tokens } = this;
    const ranges = tokens.commaSeparated(() => this.range(FIELD_NUMBER_MAX));
    if (tokens.next === "[" && ranges.length > SHARING_RANGES_MAX) {
      tokens.fail(`more than ${SHARING_RANGES_MAX} ranges share these options; use several statements`);
    }
    const options = bracketedOptions(tokens);
    tokens.expect(";");
    return { ranges, options };
  }

  private oneof(): Oneof {
    const oneof: Oneof = { fields: [], ...this.declaration() };
    this.body(oneof, () => oneof.fields.push(this.field("oneof")));
    return oneof;
  }

  private extend(): Extend {
    const extend: Extend = { extendee: this.typeName(), fields: [] };
    this.tokens.between("{", "}", () => extend.fields.push(this.field("extend")));
    return extend;
  }

  private field(inside: "message" | "oneof" | "extend"): Field {
    const { tokens } = this;
    const { at } = tokens;
    const label = tokens.take("optional", "required", "repeated");
    let type = this.typeName();
    let mapKey: string | undefined;
    if (type.name === "map" && tokens.take("<")) {
      if (!scalars.has(tokens.next) || /^(float|double|bytes)$/.test(tokens.next))
        tokens.expected("an integer type, bool or string as the key");
      mapKey = tokens.advance();
      tokens.expect(",");
      type = this.typeName();
      tokens.expect(">");
    }
    const name = tokens.identifier();
    tokens.expect("=");
    const field: Field = {
      name,
      at,
      label,
      type,
      mapKey,
      number: tokens.int32(),
      options: withPseudoOptionsLast(bracketedOptions(tokens)),
    };
    const fault = this.faultOf(field, inside);
    if (fault !== undefined) tokens.fail(`field ${name}: ${fault}`, at);
    if (type.name === "group" && mapKey === undefined && tokens.next === "{") {
      return { ...field, name: name.toLowerCase(), type: { name, at }, group: this.message(field) };
    }
    tokens.expect(";");
    return field;
  }

  /** Returns why the field is not allowed in this place or syntax, or undefined if it is valid. */
  private faultOf({ label, mapKey, options }: Field, inside: string): string | undefined {
    const { syntax, edition } = this.file;
    if (syntax === "proto3" && options.some((option) => isOption(option, "default"))) return "proto3 has no defaults";
    if (mapKey !== undefined && inside !== "message") return `a map cannot be in "${inside}"; put it into a message`;
    if (mapKey !== undefined) return label && `a map cannot be ${label}`;
    if (inside === "oneof") return label && `a member of a oneof cannot be ${label}`;
    if (edition !== undefined)
      return label && label !== "repeated" ? `editions have features.field_presence instead of ${label}` : undefined;
    if (syntax === "proto3") return label === "required" ? "proto3 has no required fields" : undefined;
    return label ? undefined : 'proto2 needs optional, required or repeated; or begin the file with syntax = "proto3";';
  }

  private enum(): Enum {
    const { tokens } = this;
    const result: Enum = { values: [], reserved: [], ...this.declaration() };
    this.body(result, () => {
      if (tokens.take("reserved")) result.reserved.push(this.reserved(INT32_MAX));
      else {
        const { name, at } = this.declaration();
        tokens.expect("=");
        result.values.push({ name, at, number: tokens.int32(), options: bracketedOptions(tokens) });
        tokens.expect(";");
      }
    });
    return result;
  }

  private reserved(max: number): Reserved {
    const { tokens } = this;
    const reserved = tokens.commaSeparated(() => {
      if (/^[-\d]/.test(tokens.next)) return this.range(max);
      return this.file.edition === undefined
        ? tokens.string()
        : tokens.identifier("a number, or a name without quotes");
    });
    tokens.expect(";");
    return reserved;
  }

  private range(max: number): Range {
    const from = this.tokens.int32();
    if (!this.tokens.take("to")) return { from };
    return { from, to: this.tokens.take("max") ? max : this.tokens.int32() };
  }

  private service(): Service {
    const service: Service = { methods: [], ...this.declaration() };
    this.body(service, () => service.methods.push(this.method()));
    return service;
  }

  private method(): Method {
    const { tokens } = this;
    const argument = () => {
      tokens.expect("(");
      const found = { isStream: tokens.take("stream") !== undefined, type: this.typeName() };
      tokens.expect(")");
      return found;
    };
    tokens.expect("rpc");
    const declaration = this.declaration();
    const request = argument();
    tokens.expect("returns");
    const response = argument();
    if (!tokens.take(";")) this.body(declaration, () => tokens.expected('"option"'));
    return { request, response, ...declaration };
  }
}

/** `default` and `json_name` look like options, but belong to the field, and are printed after the real ones. */
function withPseudoOptionsLast(options: Option[]): Option[] {
  const rank = (option: Option) => ["default", "json_name"].findIndex((name) => isOption(option, name));
  return options.sort((a, b) => rank(a) - rank(b));
}
