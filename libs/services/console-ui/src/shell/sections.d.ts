import type { ComponentChildren } from "preact";
export interface Section {
    path: string;
    title: string;
    /** Typed after `g`. */
    key: string;
    /** An SVG path in a square of 20. */
    icon: string;
    page(name?: string, tab?: string): ComponentChildren;
}
export declare const sections: readonly Section[];
