import { checkSize } from "@moldau/schema-language";
import { keyText } from "../options";
import {
  type Container,
  type Enum,
  type Extend,
  type Field,
  FIELD_NUMBER_MAX,
  importKinds,
  type Message,
  type Method,
  type Oneof,
  type Option,
  type ProtoFile,
  type Range,
  type Reserved,
  type Service,
  type Value,
} from "../proto-file";
import { quoted } from "./literals";

export interface PrintOptions {
  /** Leaves out `extend` and `extensions`. */
  readonly withoutExtensions?: boolean;
  /** Leaves out custom options, except Confluent's own. */
  readonly withoutCustomOptions?: boolean;
}

/** Prints the canonical text of a file. Schema ids depend on every space in it, even in lines that are otherwise empty. */
export function printFile(file: ProtoFile, settings: PrintOptions = {}): string {
  return new Printer(file, settings).print();
}

/** A line, or lines that are indented once more. */
type Lines = (string | Lines)[];

class Printer {
  constructor(
    private readonly file: ProtoFile,
    private readonly settings: PrintOptions,
  ) {}

  print(): string {
    const { file } = this;
    const head = [
      file.syntax && `syntax = "${file.syntax}";`,
      file.edition && `edition = "${file.edition}";`,
      file.package && `package ${file.package};`,
    ].flatMap((line) => line || []);
    const imports = importKinds.flatMap((kind) => file.imports.filter((each) => each.kind === kind));
    const sections = [
      imports.map(({ kind, path }) => words("import", kind, `${quoted(path)};`)),
      this.optionStatements(file.options),
      this.types(file),
      this.extends(file.extends),
      file.services.flatMap((service) => this.service(service)),
    ];
    return indented([...head, ...sections.flatMap((lines) => (lines.length === 0 ? [] : ["", ...lines]))], "");
  }

  private types({ messages, enums }: Container): Lines {
    return [
      ...messages.flatMap((message) => this.message(words(message.visibility, "message", message.name), message)),
      ...enums.flatMap((each) => this.enum(each)),
    ];
  }

  private message(head: string, message: Message): Lines {
    const extensionRanges = this.settings.withoutExtensions ? [] : message.extensionRanges;
    return block(head, [
      this.reserved(message.reserved),
      this.optionStatements(message.options),
      this.fields(message.fields.filter((field) => !field.group)),
      message.oneofs.flatMap((oneof) => this.oneof(oneof)),
      this.fields(message.fields.filter((field) => field.group)),
      extensionRanges.flatMap(({ ranges, options }) =>
        this.withOptions(`extensions ${ranges.map(range).join(", ")}`, options, ";"),
      ),
      this.extends(message.extends),
      this.types(message),
    ]);
  }

  private oneof({ name, options, fields }: Oneof): Lines {
    return block(`oneof ${name}`, [
      this.optionStatements(options),
      this.fields(fields.filter((field) => !field.group)),
      this.fields(fields.filter((field) => field.group)),
    ]);
  }

  private fields(fields: Field[]): Lines {
    return fields.flatMap(({ label, type, mapKey, name, number, options, group }) => {
      if (group === undefined) {
        const typeText = mapKey === undefined ? type.name : `map<${mapKey}, ${type.name}>`;
        return this.withOptions(words(label, typeText, `${name} = ${number}`), options, ";");
      }
      const head = this.withOptions(words(label, `group ${group.name} = ${number}`), options, "");
      return [...head.slice(0, -1), ...this.message(head.at(-1) as string, group)];
    });
  }

  private enum({ visibility, name, reserved, options, values }: Enum): Lines {
    const lines = values.flatMap((each) => this.withOptions(`${each.name} = ${each.number}`, each.options, ";"));
    return block(words(visibility, "enum", name), [
      [...this.reserved(reserved), ...this.optionStatements(options), ...lines],
    ]);
  }

  private reserved(statements: Reserved[]): Lines {
    const name = (text: string) => (this.file.edition === undefined ? quoted(text) : text);
    return statements.map(
      (items) => `reserved ${items.map((item) => (typeof item === "string" ? name(item) : range(item))).join(", ")};`,
    );
  }

  private extends(all: Extend[]): Lines {
    if (this.settings.withoutExtensions) return [];
    return all.flatMap(({ extendee, fields }) => block(`extend ${extendee.name}`, [this.fields(fields)]));
  }

  private service({ name, options, methods }: Service): Lines {
    return block(`service ${name}`, [this.optionStatements(options), methods.flatMap((method) => this.method(method))]);
  }

  private method({ name, request, response, options }: Method): Lines {
    const argument = ({ isStream, type }: Method["request"]) => `(${isStream ? "stream " : ""}${type.name})`;
    const head = `rpc ${name} ${argument(request)} returns ${argument(response)}`;
    const body = this.optionStatements(options);
    return body.length === 0 ? [`${head};`] : [`${head} {`, body, "};"];
  }

  private optionStatements(options: Option[]): Lines {
    return this.options(options).flatMap((lines) => around("option ", lines, ";"));
  }

  private withOptions(head: string, options: Option[], end: string): Lines {
    const items = this.options(options);
    return items.length === 0 ? [head + end] : around(`${head} `, bracketed(items), end);
  }

  private options(options: Option[]): Lines[] {
    return options
      .filter(
        ({ path: [key] }) =>
          !this.settings.withoutCustomOptions || !key.isExtension || key.name.startsWith("confluent."),
      )
      .map(({ path, value }) => {
        const name = path.map((key) => (key.isExtension ? `(${key.name})` : key.name)).join(".");
        return around(
          `${name} = `,
          value.kind === "list" ? bracketed(value.items.map(valueLines)) : valueLines(value),
          "",
        );
      });
  }
}

function valueLines(value: Value): Lines {
  switch (value.kind) {
    case "word":
      return [value.text];
    case "string":
      return [quoted(value.text)];
    case "list":
      return ["[", withCommas(value.items.map(valueLines)), "]"];
    case "message":
      return [
        "{",
        withCommas(value.entries.map((entry) => around(`${keyText(entry.key)}: `, valueLines(entry.value), ""))),
        "}",
      ];
  }
}

function range({ from, to }: Range): string {
  return to === undefined ? String(from) : `${from} to ${to >= FIELD_NUMBER_MAX ? "max" : to}`;
}

function words(...all: (string | undefined)[]): string {
  return all.filter(Boolean).join(" ");
}

function block(head: string, sections: Lines[]): Lines {
  const body = sections.flatMap((lines) => (lines.length === 0 ? [] : ["", lines])).slice(1);
  return body.length === 0 ? [`${head} {}`] : [`${head} {`, ...body, "}"];
}

function bracketed(items: Lines[]): Lines {
  return items.length === 1 ? around("[", items[0]!, "]") : ["[", withCommas(items), "]"];
}

function withCommas(items: Lines[]): Lines {
  return items.flatMap((lines, i) => around("", lines, i + 1 < items.length ? "," : ""));
}

/** Adds text to the first and to the last line. */
function around(before: string, lines: Lines, after: string): Lines {
  const opened = lines.with(0, before + (lines[0] as string));
  return opened.with(-1, (opened.at(-1) as string) + after);
}

function indented(lines: Lines, indent: string): string {
  let text = "";
  for (const line of lines) text += typeof line === "string" ? `${indent}${line}\n` : indented(line, `${indent}  `);
  checkSize("the printed schema", text.length);
  return text;
}
