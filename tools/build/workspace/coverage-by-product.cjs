const { relative } = require("node:path");
const { ReportBase } = require("istanbul-lib-report");

/** The first pattern that matches a file's path names its product. */
const products = {
  Streams: /^libs\/streams\//,
  SQL: /^(libs|apps)\/sql\//,
  Connect: /^(libs|apps)\/connect(ors)?\//,
  Formats: /^libs\/formats\//,
  "Client and serdes": /^libs\/sdk\//,
  "HTTP services": /^(libs\/services|apps\/(registry|rest))\//,
  "Command line": /^(libs\/admin|apps\/cli)\//,
  Cluster: /^/,
};

/** An Istanbul report of the line coverage of each product. */
module.exports = class extends ReportBase {
  rows = Object.entries(products).map(([name, pattern]) => ({ name, pattern, covered: 0, total: 0 }));

  onDetail(file) {
    const path = relative(process.cwd(), file.getFileCoverage().path).replaceAll("\\", "/");
    const row = this.rows.find(({ pattern }) => pattern.test(path));
    const { covered, total } = file.getCoverageSummary().lines;
    row.covered += covered;
    row.total += total;
  }

  onEnd() {
    for (const { name, covered, total } of this.rows.filter((row) => row.total > 0)) {
      console.log(`${name.padEnd(18)} ${((100 * covered) / total).toFixed(1).padStart(5)}% of ${total} lines`);
    }
  }
};
