// SPDX-License-Identifier: Apache-2.0
// The recommended rules of ESLint. check.py sets NODE_PATH, so that these modules are found.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  js.configs.recommended,
  { rules: { eqeqeq: ["error", "smart"], "no-var": "error", "prefer-const": "error" } },
  { files: ["**/*.cjs", "**/*.mjs"], languageOptions: { globals: globals.node } },
  { files: ["**/*.js"], languageOptions: { sourceType: "script", globals: globals.browser } },
  {
    // The scripts of the page share one scope, and ESLint sees one at a time. tsc sees them all,
    // and finds the names that none declares.
    files: ["tools/web/page/*.js"],
    rules: { "no-undef": "off", "no-unused-vars": ["error", { vars: "local" }] },
  },
];
