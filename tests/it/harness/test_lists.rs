//! Checks that CI leaves out no test by accident, and that the lists of slow tests and of self-tests are sound.

use std::collections::BTreeSet;
use std::process::Command;

const SLOW_TESTS: &str = include_str!("../../slow.txt");
const SELF_TESTS: &str = include_str!("../../self-tests.txt");

/// The ignored tests of `tests/it` need a server, and `./test rust-all` runs them.
#[test]
fn no_test_is_ignored_or_skipped_anywhere_else() {
    let found = output_lines(
        Command::new("grep")
            .args([
                "-rIoE",
                r"#\[ignore|\b(test|it|describe)\.(skip|todo|only|fixme)\b|\{ skip\b",
            ])
            .args(["--exclude-dir=it", "src", "tests", "web/src"]),
    );
    let known = [
        // The test beside this one runs it in a pseudo-terminal.
        "src/tui/tty/terminal.rs:#[ignore",
        // These tests need root, as `./test e2e` does.
        "tests/e2e/plain-http.test.mjs:test.skip",
    ];
    assert_eq!(found, known.map(str::to_owned).into());
}

#[test]
fn each_listed_test_exists() {
    let integration_tests = selected_by("");
    let declarations = ["-rhoP", r"^\s*(async )?(fn|mod) \K\w+", "src"];
    let names_in_src = output_lines(Command::new("grep").args(declarations));
    for listed in lines_of(SLOW_TESTS).chain(lines_of(SELF_TESTS)) {
        let name = listed.trim_end_matches("::").rsplit("::").next().unwrap();
        let is_integration_test = integration_tests
            .iter()
            .any(|test| test.starts_with(listed));
        assert!(
            is_integration_test || names_in_src.contains(name),
            "{listed} selects no test"
        );
    }
}

#[test]
fn each_topic_keeps_a_quick_test() {
    let all = &selected_by("") - &selected_by("--ignored");
    let mut quick = all.clone();
    for listed in lines_of(SLOW_TESTS).chain(lines_of(SELF_TESTS)) {
        quick.retain(|test| !test.contains(listed));
    }
    for topic in all.iter().map(|test| topic_of(test)) {
        let is_listed_whole = lines_of(SLOW_TESTS).any(|listed| listed == topic);
        let has_quick_test = quick.iter().any(|test| test.starts_with(topic));
        assert!(
            has_quick_test || is_listed_whole,
            "./test runs nothing of {topic}"
        );
    }
}

/// Returns the folder and the module in it, such as `rooms::access::`. For a test directly in a folder, it returns the folder.
fn topic_of(test: &str) -> &str {
    let (at, separator) = test.match_indices("::").take(2).last().unwrap();
    &test[..at + separator.len()]
}

fn lines_of(list: &str) -> impl Iterator<Item = &str> {
    list.lines().filter(|line| !line.starts_with('#'))
}

fn selected_by(filter: &str) -> BTreeSet<String> {
    let mut list = Command::new(std::env::current_exe().unwrap());
    list.args(["--list", "--format=terse"]);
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
