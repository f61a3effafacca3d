// The types that parameters must have, by what they are compared or combined with.
import { type DataType, Types } from "@moldau/rows";
import {
  type Call,
  childrenOf,
  Compiler,
  descendantsOf,
  describeVariants,
  type Expression,
  inputsOf,
  nodesOf,
  outputOf,
  parseType,
  type QueryContext,
  resolveDatabaseType,
  type Span,
  SqlError,
  type ViewNode,
} from "@moldau/sql";

export interface ExpectedType {
  readonly at: Span;
  readonly type: DataType;
}

const ARITHMETIC = /^(?:INTEGER|BIGINT|DECIMAL|DOUBLE)$/;
/** The last three are the operators `&&`, `@>` and `<@`. */
const SAME_TYPES = /^(?:COALESCE|NULLIF|GREATEST|LEAST|ARRAYOVERLAP|JSONB_CONTAINS|JSONB_CONTAINED)$/;

/**
 * Infers the types of untyped parameters, which `isOpen` identifies. In `price > $1`, for example, `$1` gets the type of
 * `price`. The result omits the parameters whose type cannot be inferred.
 */
export function expectedTypes(
  root: ViewNode,
  context: QueryContext,
  isOpen: (node: Expression) => boolean,
): ExpectedType[] {
  return nodesOf(root).flatMap((node) => {
    const compiler = new Compiler(inputsOf(node).flatMap(outputOf), context);
    const typeOf = (operand: Expression | undefined): DataType | undefined => {
      try {
        return operand && compiler.value(operand).type;
      } catch (error) {
        // Not every expression has a value of its own.
        if (error instanceof SqlError) return undefined;
        throw error;
      }
    };
    const typeIn = (parent: Expression, open: Expression): DataType | undefined => {
      const sibling = () => typeOf(childrenOf(parent).find((each) => !isOpen(each)));
      if (parent.kind === "cast") return resolveDatabaseType(parent.type, context.types);
      if (parent.kind === "logical" || parent.kind === "not") return Types.BOOLEAN;
      if (parent.kind === "comparison" || parent.kind === "between" || parent.kind === "in") return sibling();
      if (parent.kind === "arithmetic")
        return [sibling()].find((type) => type && ARITHMETIC.test(type.kind) && !("meaning" in type));
      if (parent.kind === "case") {
        const results = [
          ...parent.branches.map(({ result }) => result),
          ...(parent.otherwise ? [parent.otherwise] : []),
        ];
        if (results.includes(open)) return typeOf(results.find((each) => !isOpen(each)));
        return parent.operand ? undefined : Types.BOOLEAN;
      }
      if (parent.kind !== "call") return undefined;
      if (SAME_TYPES.test(parent.name.text)) return sibling();
      const element = parent.name.text === "EQUALS_ANY" && open === parent.args[1] ? sibling() : undefined;
      return element ? Types.array(element) : parameterTypeOf(parent, parent.args.indexOf(open), context);
    };
    return expressionsOf(node)
      .flatMap((expression) => descendantsOf(expression))
      .flatMap((parent) =>
        childrenOf(parent)
          .filter(isOpen)
          .flatMap((open) => {
            const type = typeIn(parent, open);
            return type ? { at: open.at, type } : [];
          }),
      );
  });
}

/** The type of a function's parameter, if all its overloads agree on a number type or BOOLEAN. */
function parameterTypeOf({ name }: Call, index: number, { functions }: QueryContext): DataType | undefined {
  const definition = functions.find(name.text);
  const variants =
    definition &&
    describeVariants({
      ...definition,
      variants: definition.standardVariants ?? definition.variants,
    } as typeof definition);
  const [type = "", other] = new Set(variants?.flatMap(({ parameters }) => parameters[index]?.type ?? []));
  return other === undefined && /^(?:INT|BIGINT|DOUBLE|BOOLEAN)$/.test(type)
    ? resolveDatabaseType(parseType(type))
    : undefined;
}

function expressionsOf(node: ViewNode): Expression[] {
  const all = (list: readonly { readonly expression: Expression }[]) => list.map(({ expression }) => expression);
  if (node.kind === "filter") return [node.condition];
  if (node.kind === "join") return [...node.equalities.flat(), ...(node.condition ? [node.condition] : [])];
  if (node.kind === "project") return all(node.columns);
  return node.kind === "aggregate" ? all([...node.keys, ...node.calls]) : [];
}
