// `moldau/sql`: what the files with an operator's functions import.
export {
  defineFunction,
  type FunctionDefinition,
  type UserAggregate,
  type UserScalar,
  type UserTable,
  type UserValue,
} from "@moldau/sql";
