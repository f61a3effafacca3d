/**
 * Parses the format in which Java programs get their accounts: `sasl.jaas.config`, and the files that
 * `-Djava.security.auth.login.config` names. Source: JaasConfig, JaasContext.
 *
 *     org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";
 *
 * In a file, such entries are in sections: `KafkaServer { … };`.
 */

export interface JaasModule {
  readonly className: string;
  readonly options: ReadonlyMap<string, string>;
}

/** Says what is wrong and where, but none of the values: they are passwords. */
export class JaasError extends Error {
  override name = "JaasError";
}

interface Token {
  readonly kind: "word" | "quoted" | "end" | "{" | "}" | "=" | ";" | "other";
  readonly text: string;
}

const flags = new Set(["required", "requisite", "sufficient", "optional"]);
const ignored = /(?:[\0- ]|\/\/[^\n]*|\/\*[^]*?\*\/)*/y;
const word = /[A-Za-z_$\u0080-\uffff][\w$.\-\u0080-\uffff]*/y;
const quoted = /"((?:[^"\\\n]|\\[^\n])*)"|'((?:[^'\\\n]|\\[^\n])*)'/y;
const escapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", f: "\f", v: "\v", a: "\x07" };

/**
 * The login module of a configuration key.
 * @throws JaasError
 */
export function readJaas(text: string): JaasModule {
  const tokens = new Tokens(text);
  const module = readModule(tokens);
  tokens.expect("one login module only", "end");
  return module;
}

/**
 * The sections of a file.
 * @throws JaasError
 */
export function readJaasFile(text: string): ReadonlyMap<string, readonly JaasModule[]> {
  const tokens = new Tokens(text);
  const sections = new Map<string, JaasModule[]>();
  while (tokens.peek().kind !== "end") {
    const name = tokens.expect("a section's name", "word", "quoted");
    tokens.expect(`{ after ${name}`, "{");
    const modules: JaasModule[] = [];
    while (tokens.peek().kind !== "}") modules.push(readModule(tokens));
    tokens.take();
    tokens.expect(`a semicolon after the section ${name}`, ";");
    sections.set(name, modules);
  }
  return sections;
}

function readModule(tokens: Tokens): JaasModule {
  const className = tokens.expect("a login module's class", "word", "quoted");
  const flag = tokens.expect("`required` after the login module's class", "word");
  if (!flags.has(flag.toLowerCase())) throw tokens.error("`required` after the login module's class");
  const options = new Map<string, string>();
  let previous: string | undefined;
  while (tokens.peek().kind !== ";") {
    const key = tokens.expect("a semicolon at the end of the login module", "word", "quoted");
    // The word may be the rest of a password that contains a space or a quote.
    const shown = previous === undefined ? key : `the word that follows the value of ${previous}`;
    tokens.expect(`= after ${shown}`, "=");
    previous = key;
    options.set(key, tokens.expect(`a value for ${key}, in quotes`, "quoted", "word"));
  }
  tokens.take();
  return { className, options };
}

class Tokens {
  private at = 0;
  private readAt = 0;
  private next: Token | undefined;
  /** Where the last token that was taken begins. */
  private takenAt = 0;

  constructor(private readonly text: string) {}

  peek(): Token {
    this.next ??= this.read();
    return this.next;
  }

  take(): Token {
    const token = this.peek();
    this.next = undefined;
    this.takenAt = this.readAt;
    return token;
  }

  /** The text of the next token, if it is of one of these kinds. */
  expect(what: string, ...kinds: Token["kind"][]): string {
    const { kind, text } = this.take();
    if (!kinds.includes(kind)) throw this.error(what);
    return text;
  }

  error(expected: string): JaasError {
    const line = this.text.slice(0, this.takenAt).split("\n").length;
    return new JaasError(`line ${line}: expected ${expected}`);
  }

  private read(): Token {
    this.match(ignored);
    this.readAt = this.at;
    if (this.at === this.text.length) return { kind: "end", text: "" };
    const name = this.match(word);
    if (name !== undefined) return { kind: "word", text: name[0] };
    const string = this.match(quoted);
    if (string !== undefined) return { kind: "quoted", text: unescape(string[1] ?? string[2] ?? "") };
    const character = this.text[this.at++]!;
    return { kind: /[{}=;]/.test(character) ? (character as "=") : "other", text: character };
  }

  private match(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.at;
    const match = pattern.exec(this.text) ?? undefined;
    if (match !== undefined) this.at = pattern.lastIndex;
    return match;
  }
}

function unescape(text: string): string {
  return text.replace(/\\(?:([0-3]?[0-7]{1,2})|(.))/gsu, (_, octal: string | undefined, character: string) =>
    octal === undefined ? (escapes[character] ?? character) : String.fromCharCode(parseInt(octal, 8)),
  );
}

/** The accounts that a module of PLAIN defines: `user_NAME="PASSWORD"`. Source: PlainServerCallbackHandler. */
export function plainAccounts({ options }: JaasModule): ReadonlyMap<string, string> {
  const prefix = "user_";
  const accounts = [...options].filter(([key]) => key.startsWith(prefix) && key.length > prefix.length);
  return new Map(accounts.map(([key, password]) => [key.slice(prefix.length), password]));
}
