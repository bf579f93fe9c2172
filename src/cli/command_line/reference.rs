//! Generates the reference of all commands and settings. `CHAT_BLESS=1 cargo test --lib reference` writes it.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::Path;

use clap::{Arg, Args, Command};

use super::help::{GROUPS, definition};
use super::spellings;
use crate::cli::connection::context::Options;
use crate::cli::{Program, clap_definition};

/// The text above this line is written by hand.
const MARK: &str = "<!-- The rest is generated: CHAT_BLESS=1 cargo test --lib reference -->\n";

/// The options of the commands that read and write, which the top of COMMANDS.md explains.
const COMMON: [&str; 5] = ["chat", "node", "ca", "name", "token-file"];

/// In these commands, `--name` means something else.
const WITH_OWN_NAME: [&str; 2] = ["login", "set"];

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

fn is_listed(option: &Arg) -> bool {
    !["help", "version"].contains(&option.get_id().as_str())
}

fn options_table<'a>(options: impl Iterator<Item = &'a Arg>) -> String {
    let rows = String::from_iter(options.filter(|it| is_listed(it)).map(|it| {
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

/// Lists the command's arguments. It only names those that the top of the page explains.
fn arguments(command: &Command) -> String {
    let is_own = |option: &&Arg| {
        !option.is_global_set()
            && !option.is_hide_set()
            && !["config", "log"].contains(&option.get_id().as_str())
    };
    let is_common = |option: &&Arg| {
        !WITH_OWN_NAME.contains(&command.get_name())
            && option.get_long().is_some_and(|name| COMMON.contains(&name))
    };
    let (common, special): (Vec<_>, Vec<_>) =
        command.get_arguments().filter(is_own).partition(is_common);
    let mut text = options_table(special.into_iter());
    let names = Vec::from_iter(
        common
            .iter()
            .filter_map(|it| Some(format!("`--{}`", it.get_long()?))),
    );
    if !names.is_empty() {
        write!(text, "\nCommon options: {}.\n", names.join(", ")).unwrap();
    }
    text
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
    let grouped = GROUPS
        .iter()
        .flat_map(|group| group.1)
        .map(|command| command.0);
    let all = chat.get_subcommands().map(Command::get_name);
    assert!(
        grouped.eq(all.filter(|name| *name != "help")),
        "GROUPS has to follow the tree"
    );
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
                page += &arguments(command);
            }
        }
    }
    check_page("COMMANDS.md", &page);
}

#[test]
fn the_reference_has_every_setting() {
    let mut page = String::new();
    let mut explained = BTreeSet::new();
    // `chat up` comes after the node and the bridge, whose options it shares.
    for program in [Program::Node, Program::Web, Program::Chat, Program::Tui] {
        let mut whole = clap_definition(program);
        whole.build();
        let (name, command) = whole
            .find_subcommand("up")
            .map_or((program.table(), &whole), |up| ("up", up));
        write!(page, "\n## chat {name}\n\nIn the configuration file, these are keys of `[{}]`.\n\n| option | variable | meaning |\n|---|---|---|\n", program.table()).unwrap();
        let mut shared = Vec::new();
        for option in command.get_arguments().filter(|it| is_listed(it)) {
            let long = option.get_long().unwrap_or_default();
            let variable = option.get_env().map(|it| it.display().to_string());
            let is_new = explained.insert((long.to_owned(), describe(option)));
            let usual = format!("CHAT_{}", long.to_uppercase().replace('-', "_"));
            if !is_new && program == Program::Chat && variable.as_ref() == Some(&usual) {
                shared.push(format!("`--{long}`"));
                continue;
            }
            writeln!(
                page,
                "| `{}` | {} | {} |",
                option.to_string().replace('|', "\\|"),
                variable.map(|it| format!("`{it}`")).unwrap_or_default(),
                describe(option)
            )
            .unwrap();
        }
        if !shared.is_empty() {
            write!(page, "\nIt also takes these options of the node and the bridge, with variables such as `CHAT_PUBLIC_URL`: {}.\n", shared.join(", ")).unwrap();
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
            if let Err(error) = spellings::parse(words.map(Into::into).collect()) {
                panic!("{example}: {error:?}");
            }
        }
    }
}
