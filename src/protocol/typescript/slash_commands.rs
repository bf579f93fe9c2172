//! Generates the web app's part of the table of slash commands. Names and help go into two files, because the first
//! load needs only the names.

use serde_json::json;

use crate::slash_commands::{ANY_WORDS, SlashCommand, WebCommand};

pub(super) fn names() -> String {
    let rows = WebCommand::ROWS.iter();
    let union = String::from_iter(
        rows.clone()
            .map(|row| format!("\n  | {}", json!(row.name()))),
    );
    let commands = String::from_iter(rows.map(command));
    format!(
        "\
/** The first name of each command. */
export type CommandName ={union};

export interface Command {{
  /** The names that the user can type after the slash. */
  names: [CommandName, ...string[]];
  /** More words are refused, so that no command acts on something other than what was typed. */
  wordsMax: number;
}}

export const COMMANDS: Command[] = [
{commands}];
"
    )
}

fn command(row: &SlashCommand) -> String {
    let names = json!(row.names);
    let words_max = match row.words_max {
        ANY_WORDS => "Infinity".to_owned(),
        limit => limit.to_string(),
    };
    format!("  {{ names: {names}, wordsMax: {words_max} }},\n")
}

pub(super) fn help() -> String {
    let sections = WebCommand::ROWS.chunk_by(|row, next| row.section == next.section);
    let groups = String::from_iter(sections.map(group));
    format!(
        "\
export type CommandHelp = [name: string, args: string, does: string];

/** The help shows a group with `isAdministration` only if the user searches. */
export const COMMAND_GROUPS: {{ title: string; isAdministration?: true; commands: CommandHelp[] }}[] = [
{groups}];
"
    )
}

fn group(rows: &[SlashCommand]) -> String {
    let title = json!(rows[0].section);
    let line =
        |row: &SlashCommand| format!("    {},\n", json!([row.name(), row.arguments, row.help]));
    let commands = String::from_iter(rows.iter().map(line));
    let flag = if rows[0].is_administration() {
        " isAdministration: true,"
    } else {
        ""
    };
    format!("  {{ title: {title},{flag} commands: [\n{commands}  ] }},\n")
}
