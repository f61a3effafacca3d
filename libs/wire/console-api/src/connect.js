// The Connect pages.
//# sourceMappingURL=connect.js.map