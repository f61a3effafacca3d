// The SQL pages.
/** The number of rows that a result keeps. A pull query stops there, and a push query drops its oldest rows. */
export const RESULT_ROWS_MAX = 500;
//# sourceMappingURL=sql.js.map