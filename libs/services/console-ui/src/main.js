import { jsx as _jsx } from "preact/jsx-runtime";
import { render } from "preact";
import { App } from "./shell/app";
import { applyTheme } from "./shell/theme";
applyTheme();
render(_jsx(App, {}), document.getElementById("app"));
//# sourceMappingURL=main.js.map