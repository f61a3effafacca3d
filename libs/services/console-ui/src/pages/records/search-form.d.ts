import { type Route } from "../../state/route";
export declare function SearchForm({ query, onSearch }: {
    query: Route["query"];
    onSearch: () => void;
}): import("preact").JSX.Element;
