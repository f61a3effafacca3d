// What a caller needs to run the plan of a view once, over rows that it reads itself.
export { quoteLiteral } from "../functions/standard/text-patterns";
export { Compiler } from "../planner/layout";
export { pullAggregate } from "../transient/accumulators";
export { parseArrayText } from "../values/meanings";
export { orderOf } from "../values/order";
export { asArrayElement, standardConverterOf } from "../values/standard-casts";
export { compileOverRows, needsAllRows } from "./functions/over-rows";
export { compileExpansion } from "./functions/sets";
export { compileWindow } from "./functions/window";
export { conjunctsOf } from "./logical/joins";
export { inputsOf, type NodeOf as ViewNodeOf, nodesOf, outputOf, type ViewNode } from "./logical/nodes";
export { planRelations } from "./logical/plan-relations";
export { projection as rowProjection } from "./operators/operator";
export { checkOrdered } from "./state/order-key";
