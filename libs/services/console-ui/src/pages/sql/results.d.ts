import type { ScriptState } from "../../state/use-script";
export declare function Results({ of: { text, results, statementCount, phase } }: {
    of: ScriptState;
}): import("preact").JSX.Element;
