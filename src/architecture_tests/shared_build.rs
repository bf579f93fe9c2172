//! Checks that the usual cargo commands compile each library alike, and so only once.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use super::repository_root;

#[test]
fn the_trial_and_the_tests_of_each_crate_use_the_same_features_of_every_library() {
    let of_all_tests = libraries("--workspace");
    let mut selections = vec!["--package chat --edges no-dev".to_owned()];
    for folder in fs::read_dir(repository_root().join("src")).unwrap() {
        let folder = folder.unwrap();
        if folder.path().join("Cargo.toml").exists() {
            let name = folder.file_name().to_string_lossy().replace('_', "-");
            selections.push(format!("--package chat-{name}"));
        }
    }
    for selection in selections {
        let built_again = &libraries(&selection) - &of_all_tests;
        assert!(
            built_again.is_empty(),
            "with {selection}, these lack features: {built_again:#?}\n\
             `cargo tree --edges features --invert NAME` shows what turns them on; add that to src/workspace_hack/Cargo.toml"
        );
    }
}

#[test]
fn packages_are_built_without_the_features_for_tests() {
    // Without --package, cargo would also select the crate that turns them on.
    let options = "--package chat --no-default-features";
    let script = include_str!("../../package");
    assert_eq!(
        script.matches(options).count(),
        script.matches("cargo build").count() + script.matches("cargo rustc").count()
    );
    let libraries = libraries(&format!("{options} --edges no-dev"));
    let tokio = libraries.iter().find(|line| line.starts_with("tokio "));
    assert!(!tokio.unwrap().contains("test-util"));
}

#[test]
fn only_tests_depend_on_the_fake_node() {
    let libraries = libraries("--package chat --edges no-dev");
    assert!(!libraries.iter().any(|it| it.starts_with("chat-fake-node ")));
}

/// Returns a line for each package, with its features.
fn libraries(selection: &str) -> BTreeSet<String> {
    let output = Command::new(env!("CARGO"))
        .args([
            "tree",
            "--locked",
            "--prefix=none",
            "--color=never",
            "--format={p} {f}",
        ])
        .args(selection.split(' '))
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    let text = String::from_utf8(output.stdout).unwrap();
    let lines = text
        .lines()
        .map(|line| line.trim_end_matches(" (*)").to_owned());
    lines.collect()
}
