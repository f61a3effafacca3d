// What a process gives its console.
/** The admin port closes a response after 30 s. The console emits this event on a response to start that time again. */
export const PROLONG_EVENT = "prolong";
//# sourceMappingURL=process.js.map