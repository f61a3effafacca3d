// Preloaded into a program: prints each HTTP route that the program registers.
const createRouter = require("find-my-way");

const { on } = createRouter.prototype;
createRouter.prototype.on = function (method, path, ...rest) {
  process.stdout.write(`route ${method} ${path}\n`);
  return on.call(this, method, path, ...rest);
};
