// Records: searching, following, downloading and producing them.
/** A page keeps no more records than this. */
export const RECORD_ROWS_MAX = 500;
//# sourceMappingURL=records.js.map