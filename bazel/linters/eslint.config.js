// For new files: see bazel/lint, which points NODE_PATH at the packages of package-lock.json.

const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  js.configs.recommended,
  { languageOptions: { globals: globals.node } },
  { files: ["**/*.js"], languageOptions: { sourceType: "commonjs" } },
  {
    files: ["admin/console/web/*.js"],
    languageOptions: { sourceType: "module", globals: globals.browser },
  },
  // Scripts that have a shebang line and no suffix.
  { files: ["**/!(*.*)"], languageOptions: { sourceType: "commonjs" } },
];
