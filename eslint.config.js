import js from "@eslint/js";
import hooks from "eslint-plugin-react-hooks";
import globals from "globals";

const markup = "/^(innerHTML|outerHTML|insertAdjacentHTML|dangerouslySetInnerHTML)$/";

export default [
    js.configs.recommended,
    {
        rules: {
            eqeqeq: ["error", "smart"],
            "max-len": ["error", 130],
            "max-lines-per-function": ["error", 60],
            "no-eval": "error",
            "no-shadow": "error",
            "no-var": "error",
            "prefer-const": "error",
            semi: "error",
        },
    },
    {
        files: ["console/**/*.{js,jsx}"],
        languageOptions: {
            globals: { ...globals.browser, cockpit: "readonly" },
            parserOptions: { ecmaFeatures: { jsx: true } },
        },
        plugins: { "react-hooks": hooks },
        rules: {
            "no-restricted-syntax": ["error", { selector: `[name=${markup}]`, message: "Text must never be parsed as HTML." }],
            // ESLint does not count a use in JSX; tsc reports unused components.
            "no-unused-vars": ["error", { varsIgnorePattern: "^[A-Z][a-z]" }],
            "react-hooks/exhaustive-deps": "error",
            "react-hooks/rules-of-hooks": "error",
        },
    },
    {
        // These run in Node.js, and send some of their functions to the browser.
        files: ["tests/**/*.js", "bench/**/*.js"],
        languageOptions: { globals: { ...globals.node, ...globals.browser } },
    },
];
