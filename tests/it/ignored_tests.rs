//! Checks that some command runs each ignored test.

use std::collections::BTreeSet;
use std::process::Command;

#[test]
fn a_command_of_the_test_script_selects_each_ignored_test() {
    let mut never_run = selected_by("");
    assert!(!never_run.is_empty());
    for line in include_str!("../../test").lines() {
        if let Some(filter) = line
            .trim()
            .strip_prefix("rust_tests --test it -- --ignored ")
        {
            let selected = selected_by(filter);
            assert!(!selected.is_empty(), "{filter} selects no test");
            never_run = &never_run - &selected;
        }
    }
    assert!(never_run.is_empty(), "./test never runs {never_run:#?}");
}

/// `./test` runs the ignored tests of `tests/it` only.
#[test]
fn no_test_is_ignored_or_skipped_anywhere_else() {
    let found = output_lines(
        Command::new("grep")
            .args([
                "-rIoE",
                r"#\[ignore|\b(test|it|describe)\.(skip|todo|only)\b|\{ skip\b",
            ])
            .args(["--exclude-dir=it", "src", "tests", "web/src"]),
    );
    let known = [
        // The test beside this one runs it in a pseudo-terminal.
        "src/tui/tty/terminal.rs:#[ignore",
        // `./test drill` builds the program that this test needs.
        "tests/drill/upgrade.test.mjs:{ skip",
        // These tests need root, as `./test long` does.
        "tests/e2e/plain-http.test.mjs:{ skip",
    ];
    assert_eq!(found, known.map(str::to_owned).into());
}

fn selected_by(filter: &str) -> BTreeSet<String> {
    let mut list = Command::new(std::env::current_exe().unwrap());
    list.args(["--ignored", "--list", "--format=terse"]);
    output_lines(list.args(filter.split_whitespace()))
}

fn output_lines(command: &mut Command) -> BTreeSet<String> {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8_lossy(&output.stdout)
        .lines()
        .map(str::to_owned)
        .collect()
}
