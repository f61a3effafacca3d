/**
 * The pattern for a searched text. It ignores case, and any white space around JSON's punctuation, so that
 * `"city": "Linz"` finds compact and indented JSON alike.
 */
export function searchPattern(text) {
    const pieces = text.split(/([{}[\]:,])/);
    const words = pieces
        .map((piece, i) => (i === 0 ? piece : piece.trimStart()))
        .map((piece, i) => (i === pieces.length - 1 ? piece : piece.trimEnd()))
        .filter((piece) => piece !== "");
    return new RegExp(words.map((word) => word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("\\s*"), "iu");
}
//# sourceMappingURL=search-pattern.js.map