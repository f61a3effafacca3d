const THEME = "moldau-theme";
const system = matchMedia("(prefers-color-scheme: dark)");
const systemTheme = () => (system.matches ? "dark" : "light");
/** The system's theme, unless the user has chosen the other one. */
export function applyTheme() {
    system.onchange = applyTheme;
    document.documentElement.dataset.theme = localStorage.getItem(THEME) ?? systemTheme();
    dispatchEvent(new Event("theme"));
}
export function switchTheme() {
    const other = document.documentElement.dataset.theme === "dark" ? "light" : "dark";
    if (other === systemTheme())
        localStorage.removeItem(THEME);
    else
        localStorage.setItem(THEME, other);
    applyTheme();
}
//# sourceMappingURL=theme.js.map