// The rules of `npm run lint`, for the web app, its tests and `tests/e2e/`.

import solid from "eslint-plugin-solid";

/**
 * The folders of `src/machine/`, from the bottom to the top. A file imports only from its own folder and from those
 * below it. The files directly in `src/machine/` stand above all folders.
 */
const MACHINE_LAYERS = [
  "model",
  "attention",
  "people",
  "messages",
  "rooms",
  "threads",
  "offline",
  "session",
  "panels",
  "commands",
  "files",
];

/** The folders of `src/` that the state machine may import. They do no I/O. */
const BELOW_MACHINE = ["protocol", "text"];

/** The files that are exempt from a rule. Add no file here: new files follow all rules. */
const EXEMPT = {
  "no-control-regex": ["../tests/e2e/hostile-server.test.mjs", "../tests/e2e/support/svg.mjs"],
  "no-loss-of-precision": ["src/protocol/parseFrame.test.ts"],
  "no-misleading-character-class": [
    "../tests/e2e/hostile-server.test.mjs",
    "src/text/sanitize.ts",
    "src/text/trigger.ts",
  ],
  "no-unused-expressions": ["src/view/account/PasswordDialog.tsx"],
  "solid/components-return-once": ["src/view/messages/Markdown.tsx"],
  "solid/prefer-for": ["src/view/messages/CodeBlock.tsx", "src/view/messages/Markdown.tsx"],
  "solid/reactivity": [
    "src/view/App.tsx",
    "src/view/composer/Completion.tsx",
    "src/view/messages/CodeBlock.tsx",
    "src/view/messages/FirstUnreadButton.tsx",
    "src/view/messages/Markdown.tsx",
    "src/view/messages/MessageActions.tsx",
    "src/view/parts/accountParts.tsx",
    "src/view/people/PeopleField.tsx",
    "src/view/rooms/CloseRoomDialog.tsx",
    "src/view/rooms/CreateRoomDialog.tsx",
    "src/view/rooms/MemberQuestion.tsx",
    "src/view/rooms/MembersDialog.tsx",
    "src/view/search/SearchPanel.tsx",
  ],
  "typescript/no-this-alias": ["src/view/messages/list/virtualList.test.ts"],
  "unicorn/no-new-array": ["src/view/messages/list/prefixSums.test.ts"],
  "unicorn/no-useless-spread": [
    "../tests/e2e/navigation.test.mjs",
    "../tests/e2e/support/hostile-server.mjs",
    "src/machine/frameHandler.ts",
    "src/machine/rooms/muting.ts",
    "src/text/codeHighlight.ts",
    "src/view/messages/list/placeRows.ts",
  ],
};

export default {
  plugins: ["import", "typescript", "unicorn", "oxc"],
  jsPlugins: ["eslint-plugin-solid"],
  categories: { correctness: "error" },
  options: { denyWarnings: true },
  ignorePatterns: ["dist"],
  rules: {
    ...solid.configs.typescript.rules,
    "import/no-cycle": "error",
    "import/no-self-import": "error",
  },
  overrides: [
    // Of the overrides that match a file, the last one counts.
    onlyImports("src/machine/**", [], "Add this folder to MACHINE_LAYERS in oxlint.config.mjs."),
    onlyImports("src/machine/*", belowMachine("../"), "The state machine imports neither views nor I/O."),
    ...MACHINE_LAYERS.flatMap(layerOverrides),
    ...Object.entries(EXEMPT).map(([rule, files]) => exemption(rule, files)),
  ],
};

/** A layer's tests drive the whole state machine through `testClient.ts`, so they may import all of it. */
function layerOverrides(layer, index) {
  const lower = MACHINE_LAYERS.slice(0, index).map((folder) => `../${folder}/*`);
  const message = `${layer}/ imports only the layers below it: see MACHINE_LAYERS in oxlint.config.mjs.`;
  return [
    onlyImports(`src/machine/${layer}/*`, [...lower, ...belowMachine("../../")], message),
    onlyImports(
      `src/machine/${layer}/*.test.ts`,
      [
        "../*",
        ...MACHINE_LAYERS.map((folder) => `../${folder}/*`),
        "../../cpuTime",
        ...belowMachine("../../"),
      ],
      "The state machine imports neither views nor I/O.",
    ),
  ];
}

function belowMachine(pathToSrc) {
  return BELOW_MACHINE.map((folder) => `${pathToSrc}${folder}/*`);
}

/** Returns an override that lets `files` import nothing outside their folder but the `allowed` paths. */
function onlyImports(files, allowed, message) {
  const group = ["../**", ...allowed.map((path) => `!${path}`)];
  return {
    files: [files],
    rules: { "no-restricted-imports": ["error", { patterns: [{ group, message }] }] },
  };
}

function exemption(rule, files) {
  // Oxlint matches a file outside `web/` by its absolute path.
  return { files: files.map((file) => file.replace("../", "/**/")), rules: { [rule]: "off" } };
}
