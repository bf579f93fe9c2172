//! Checks that some command runs each ignored test, and that the list of slow tests is sound.

use std::collections::BTreeSet;
use std::process::Command;

#[test]
fn a_command_of_the_test_script_selects_each_ignored_test() {
    let mut never_run = selected_by("--ignored");
    assert!(!never_run.is_empty());
    let calls = ["-rhoP", r"^ignored_tests \K.*", "tests/parts"];
    for filter in output_lines(Command::new("grep").args(calls)) {
        let selected = selected_by(&format!("--ignored {filter}"));
        assert!(!selected.is_empty(), "{filter} selects no test");
        never_run = &never_run - &selected;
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
fn each_slow_test_exists_and_its_topic_keeps_a_quick_one() {
    let all = &selected_by("") - &selected_by("--ignored");
    let mut quick = all.clone();
    for slow in include_str!("slow.txt")
        .lines()
        .filter(|line| !line.starts_with('#'))
    {
        assert!(
            quick.iter().any(|test| test.starts_with(slow)),
            "{slow} selects no test"
        );
        quick.retain(|test| !test.contains(slow));
    }
    for (topic, _) in all.iter().filter_map(|test| test.split_once("::")) {
        let topic = format!("{topic}::");
        assert!(
            quick.iter().any(|test| test.starts_with(&topic)),
            "./test runs nothing of {topic}"
        );
    }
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
