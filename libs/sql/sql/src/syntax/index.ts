export { abbreviate, NO_SPAN, quoteName, quoteString, RESERVED_WORDS, type Span, SqlError } from "@moldau/sql-catalog";
export type * from "./ast";
export { NESTING_MAX, STATEMENT_LENGTH_MAX } from "./cursor";
export { formatExpression, formatRelationName, formatTypeNode } from "./format-expression";
export { formatStatement, formatWindow, formatWithin } from "./format-statement";
export { type Token, type TokenKind, tokensOf } from "./lexer";
export { nearest } from "./nearest";
export { ANALYTICAL_FUNCTIONS, FUNCTION_EQUIVALENTS, needsDuckDb, notInViews, USE_DUCKDB } from "./other-dialects";
export { intervalOf, standardIntervalOf } from "./parse-interval";
export { isDistance } from "./parse-window";
export { UNIT_MS } from "./parse-literal";
export { parseColumns, parseExpression, parseStandardQuery, parseStatement, parseType } from "./parse-statement";
export { DECIMAL_PRECISION_MAX, isUnknownType, resolveDatabaseType, resolveType, roundedTimeOf } from "./parse-type";
export { isComplete, type ScriptStatement, splitScript, substituteVariables } from "./script";
export { childrenOf, descendantsOf, isConcatenationOperator, mapChildren, rewrite } from "./traverse";
export { checkRowSize, checkTypeSize } from "./type-size";
export { createsConnector } from "./parse-connector";
export { VIEW_RELATIONS_MAX } from "./parse-from";
export { callOf, stringOf } from "./standard-operators";
export { standardForm } from "./standard-forms";
export {
  aliasOf,
  mapRelations,
  indexOfCommon,
  namesWithHeirs,
  qualifiedName,
  relationsOf,
  withRelations,
} from "./relations";
