//! Tests that the terminal has the commands that `tests/cases/commands.json` promises for it.

use std::collections::BTreeSet;

use serde::Deserialize;

use crate::commands::COMMANDS;

#[derive(Deserialize)]
struct Cases {
    commands: Vec<Case>,
}

#[derive(Deserialize)]
struct Case {
    names: Vec<String>,
    arguments: String,
    r#in: Vec<String>,
}

#[test]
fn the_commands_have_the_names_and_arguments_that_all_clients_share() {
    let cases: Cases =
        serde_json::from_str(include_str!("../../../../tests/cases/commands.json")).unwrap();
    let promised = cases
        .commands
        .iter()
        .filter(|case| case.r#in.iter().any(|client| client == "terminal"));
    let promised =
        BTreeSet::from_iter(promised.map(|case| (case.names.join(" "), case.arguments.as_str())));
    let own = BTreeSet::from_iter(
        COMMANDS
            .iter()
            .map(|command| (command.names.join(" "), command.arguments)),
    );
    let differing = Vec::from_iter(own.symmetric_difference(&promised));
    assert!(differing.is_empty(), "{differing:?}");
}
