//! Generates the reference of all commands and settings. `CHAT_BLESS=1 cargo test --lib reference` writes it.

use std::fmt::Write;
use std::path::Path;

use clap::{Arg, Args, Command};

use super::help::{GROUPS, REPLACED, definition};
use super::{Options, routing};
use crate::cli::{Program, clap_definition};

/// The text above this line is written by hand.
const MARK: &str = "<!-- The rest is generated: CHAT_BLESS=1 cargo test --lib reference -->\n";

fn check_page(name: &str, generated: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("docs/reference")
        .join(name);
    let page = std::fs::read_to_string(&path).unwrap();
    let (introduction, stored) = page.split_once(MARK).unwrap();
    match std::env::var_os("CHAT_BLESS") {
        Some(_) => std::fs::write(path, [introduction, MARK, generated].concat()).unwrap(),
        None => assert!(
            stored == generated,
            "{name} is outdated: run CHAT_BLESS=1 cargo test --lib reference"
        ),
    }
}

fn describe(option: &Arg) -> String {
    let mut text = option
        .get_help()
        .map(ToString::to_string)
        .unwrap_or_default();
    if option.get_action().takes_values() {
        let choices = Vec::from_iter(
            option
                .get_possible_values()
                .iter()
                .map(|it| it.get_name().to_owned()),
        );
        let defaults = Vec::from_iter(
            option
                .get_default_values()
                .iter()
                .map(|it| it.display().to_string()),
        );
        for (title, values) in [("one of", choices), ("default", defaults)]
            .into_iter()
            .filter(|it| !it.1.is_empty())
        {
            write!(text, " [{title}: {}]", values.join(", ")).unwrap();
        }
    }
    text.replace('|', "\\|")
}

fn options_table<'a>(options: impl Iterator<Item = &'a Arg>) -> String {
    let options = options.filter(|it| !["help", "version"].contains(&it.get_id().as_str()));
    let rows = String::from_iter(options.map(|it| {
        format!(
            "| `{}` | {} |\n",
            it.to_string().replace('|', "\\|"),
            describe(it)
        )
    }));
    if rows.is_empty() {
        rows
    } else {
        format!("\n| argument | meaning |\n|---|---|\n{rows}")
    }
}

fn examples(command: &Command) -> Vec<String> {
    let text = command
        .get_after_help()
        .map(ToString::to_string)
        .unwrap_or_default();
    text.strip_prefix("Examples:\n")
        .unwrap_or_default()
        .lines()
        .map(|it| it.trim().to_owned())
        .collect()
}

/// Returns the commands without verbs, and all verbs, with their whole names.
fn leaves(command: &Command) -> Vec<(String, &Command)> {
    let verbs = command
        .get_subcommands()
        .filter(|it| it.get_name() != "help");
    if command.has_subcommands() {
        verbs
            .map(|verb| {
                (
                    format!("chat {} {}", command.get_name(), verb.get_name()),
                    verb,
                )
            })
            .collect()
    } else {
        vec![(format!("chat {}", command.get_name()), command)]
    }
}

#[test]
fn the_reference_has_every_command() {
    let mut chat = definition();
    let mut common = Options::augment_args(Command::new("chat"));
    chat.build();
    common.build();
    let mut page = options_table(common.get_arguments());
    for (title, commands) in GROUPS {
        write!(page, "\n## {title}\n").unwrap();
        for (name, command) in commands
            .iter()
            .flat_map(|it| leaves(chat.find_subcommand(it.0).unwrap()))
        {
            let about = command.get_long_about().or(command.get_about()).unwrap();
            write!(page, "\n### {name}\n\n{about}\n").unwrap();
            if !examples(command).is_empty() {
                write!(page, "\n```\n{}\n```\n", examples(command).join("\n")).unwrap();
            }
            if ["up", "node", "web", "tui"].contains(&command.get_name()) {
                write!(
                    page,
                    "\nSee [its settings](SETTINGS.md#{}).\n",
                    name.replace(' ', "-")
                )
                .unwrap();
            } else {
                page += &options_table(command.get_arguments().filter(|it| {
                    !it.is_global_set()
                        && !it.is_hide_set()
                        && !["config", "log"].contains(&it.get_id().as_str())
                }))
            }
        }
    }
    page += "\n## Commands of earlier versions\n\n| still works | current name |\n|---|---|\n";
    for (old, new) in REPLACED {
        writeln!(page, "| `chat {old}` | `{}` |", new.replace("; ", "`, `")).unwrap();
    }
    check_page("COMMANDS.md", &page);
}

#[test]
fn the_reference_has_every_setting() {
    let mut page = String::new();
    for program in Program::ALL {
        let mut whole = clap_definition(program);
        whole.build();
        let (name, command) = whole
            .find_subcommand("up")
            .map_or((program.table(), &whole), |up| ("up", up));
        write!(page, "\n## chat {name}\n\nIn the configuration file, these are keys of `[{}]`.\n\n| option | variable | meaning |\n|---|---|---|\n", program.table()).unwrap();
        for option in command
            .get_arguments()
            .filter(|it| !["help", "version"].contains(&it.get_id().as_str()))
        {
            let variable = option
                .get_env()
                .map(|it| format!("`{}`", it.display()))
                .unwrap_or_default();
            writeln!(
                page,
                "| `{}` | {variable} | {} |",
                option.to_string().replace('|', "\\|"),
                describe(option)
            )
            .unwrap();
        }
    }
    check_page("SETTINGS.md", &page);
}

#[test]
fn every_verb_has_an_example_and_every_example_parses() {
    let chat = definition();
    for (name, command) in chat.get_subcommands().flat_map(leaves) {
        assert!(
            name.split(' ').count() < 3 || !examples(command).is_empty(),
            "{name}"
        );
        for example in examples(command) {
            let mut line = example.rsplit("| ").next().unwrap();
            for shell_syntax in [" >", " &&"] {
                line = line.split(shell_syntax).next().unwrap();
            }
            let words = line.split('\'').enumerate().flat_map(|(at, part)| {
                if at % 2 == 1 {
                    vec![part]
                } else {
                    part.split_whitespace().collect()
                }
            });
            if let Err(error) = routing::route(words.map(Into::into).collect()) {
                panic!("{example}: {error:?}");
            }
        }
    }
}
