//! Reads the configuration file: a table for each program, a key for each option.
//!
//! An unknown key or a value of the wrong type is an error that names file, line and key, because a silently
//! ignored setting is worse than none.

use std::borrow::Cow;
use std::path::{Path, PathBuf};

use chat_common::nearest_word::nearest;
use chat_common::text_file;
use chat_tui::{Keymap, Rebinding};
use clap::{Arg, ArgAction, Command};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::config_layers::{ONLY_TYPED, configurable_commands};
use super::option_values;
use crate::cli::Program;
use crate::cli::process::exit_error::{ExitError, usage_error};

/// Options that cannot be set in the configuration file.
pub(super) const EXCLUDED_OPTIONS: [&str; 5] =
    ["config", "ready-fd", "check-config", "help", "version"];

/// The option `--keys`. In the configuration file, it may also be a table that maps actions of the terminal client to
/// key bindings.
const KEYS: &str = "keys";

/// An error quotes at most this many characters of a wrong value or line.
const EXCERPT_CHARS_MAX: usize = 40;

/// One setting from the configuration file. `key` is the name of the option that it sets.
#[derive(Debug)]
pub(super) struct Setting {
    pub key: String,
    /// The values as they would follow the option on a command line.
    pub values: Vec<String>,
}

/// A file's text and path, for error messages.
struct Source<'a> {
    path: &'a Path,
    text: &'a str,
}

/// Reads the settings in the program's table. Each key must be an option of the program or of one of its commands.
///
/// # Errors
/// When the file cannot be read, is not TOML, or has an unknown table, key or value.
pub(super) fn read_settings(path: &Path, program: Program) -> Result<Vec<Setting>, ExitError> {
    let text = text_file::read(path)
        .map_err(|error| usage_error(format!("{}: cannot be read: {error}", path.display())))?;
    let source = Source { path, text: &text };
    let parsed = DeTable::parse(&text).map_err(|error| {
        let at = error.span().map_or(0, |span| span.start);
        let why = error.message().lines().next().unwrap_or_default();
        let before = &text[..text.floor_char_boundary(at)];
        let nth = before.matches('\n').count();
        let line = text.lines().nth(nth).unwrap_or_default();
        let line = truncate(line.trim_ascii());
        let line = option_values::escape_invisible(line.as_ref());
        source.error_at(at, &format!("not TOML: {line}: {why}"))
    })?;
    let tables = Program::ALL.map(Program::table);
    let mut settings = Vec::new();
    for (name, value) in parsed.get_ref() {
        let at = name.span().start;
        if !tables.contains(&name.get_ref().as_ref()) {
            return Err(source.error_at(at, &unknown_table(name.get_ref())));
        }
        let DeValue::Table(keys) = value.get_ref() else {
            let wrong = format!("\"{}\" is a table: write [{0}]", name.get_ref());
            return Err(source.error_at(at, &wrong));
        };
        if name.get_ref() == program.table() {
            let options = program.options();
            settings =
                source.read_table(program.table(), keys, &configurable_commands(&options))?;
        }
    }
    Ok(settings)
}

/// Returns all keys of the file, valid or not, each with the program whose table has it.
pub(super) fn all_keys(path: &Path) -> Vec<(Program, String)> {
    let text = text_file::read(path).unwrap_or_default();
    let mut all = Vec::new();
    for (name, value) in DeTable::parse(&text)
        .iter()
        .flat_map(|document| document.get_ref())
    {
        let program = Program::ALL
            .into_iter()
            .find(|program| program.table() == name.get_ref());
        if let (Some(program), DeValue::Table(keys)) = (program, value.get_ref()) {
            all.extend(keys.keys().map(|key| (program, key.get_ref().to_string())));
        }
    }
    all
}

/// Checks the whole configuration file, which has a table for each program.
///
/// # Errors
/// When the file cannot be read, is not TOML, or has an unknown table, key or value.
pub(super) fn check_all(path: &Path) -> Result<(), ExitError> {
    for program in Program::ALL {
        read_settings(path, program)?;
    }
    Ok(())
}

/// Returns the error message for an unknown top-level key in the configuration file. If the key is the name of an
/// option, the message says in which table the option belongs.
fn unknown_table(name: &str) -> String {
    if let Some(homes) = tables_with(name) {
        return format!("\"{name}\" is outside of any table: write {homes} in a line above it");
    }
    let known = Program::ALL.map(header).join(", ");
    format!("there is no table or key \"{name}\"; tables are {known}")
}

/// Returns the tables that have this key, such as `[chat] or [web]`.
fn tables_with(name: &str) -> Option<String> {
    let homes = Program::ALL.into_iter().filter(|program| {
        let options = program.options();
        find_option(name, &configurable_commands(&options)).is_some()
    });
    Some(Vec::from_iter(homes.map(header)).join(" or ")).filter(|tables| !tables.is_empty())
}

fn header(program: Program) -> String {
    format!("[{}]", program.table())
}

impl Source<'_> {
    fn read_table(
        &self,
        table: &str,
        keys: &DeTable<'_>,
        commands: &[&Command],
    ) -> Result<Vec<Setting>, ExitError> {
        let mut settings = Vec::new();
        for (key, value) in keys {
            let name: &str = key.get_ref();
            let at = key.span().start;
            let Some((command, arg)) = find_option(name, commands) else {
                let keys = known_keys(commands);
                let wanted = match nearest(name, keys.iter().map(String::as_str)) {
                    Some(near) => format!("there is \"{near}\""),
                    None => "remove it, or look up the right key in SETTINGS.md".to_owned(),
                };
                let wanted =
                    tables_with(name).map_or(wanted, |tables| format!("it belongs under {tables}"));
                let wrong = format!("there is no key \"{name}\" in [{table}]; {wanted}");
                return Err(self.error_at(at, &wrong));
            };
            if name == KEYS
                && let DeValue::Table(bindings) = value.get_ref()
            {
                let values = self.read_bindings(table, bindings)?;
                let key = name.to_owned();
                settings.push(Setting { key, values });
                continue;
            }
            let values = option_values(arg, value)
                .and_then(|values| check_value(command, name, arg, &values).map(|()| values))
                .map_err(|wrong| self.value_error(table, key, value, &wrong))?;
            let key = name.to_owned();
            settings.push(Setting { key, values });
        }
        Ok(settings)
    }

    /// Reads the table of key bindings. Each entry becomes a value of the option `--keys`.
    fn read_bindings(&self, table: &str, keys: &DeTable<'_>) -> Result<Vec<String>, ExitError> {
        let mut bindings: Vec<Rebinding> = Vec::new();
        let table = format!("{table}.{KEYS}");
        for (action, value) in keys {
            let name: &str = action.get_ref();
            let told = |wrong: String| {
                let wrong = format!(": {wrong}");
                self.value_error(&table, action, value, &wrong)
            };
            let keys = match value.get_ref() {
                DeValue::Array(items) => {
                    items.iter().map(|item| key_name(item.get_ref())).collect()
                }
                single => key_name(single).map(|key| vec![key]),
            };
            let keys: Vec<&str> = keys.map_err(told)?;
            let binding = Rebinding::new(name, &keys).map_err(told)?;
            bindings.push(binding);
            Keymap::rebound(&bindings).map_err(told)?;
        }
        Ok(bindings.iter().map(Rebinding::to_string).collect())
    }

    /// Returns an error that names the key, its value and the problem.
    fn value_error(
        &self,
        table: &str,
        key: &Spanned<Cow<'_, str>>,
        value: &Spanned<DeValue<'_>>,
        wrong: &str,
    ) -> ExitError {
        let given = self.text.get(value.span()).unwrap_or_default();
        let given = truncate(given.lines().next().unwrap_or_default());
        let name = key.get_ref();
        let line = format!("\"{name}\" in [{table}] is {given}{wrong}");
        self.error_at(key.span().start, &line)
    }

    /// Returns an error in the form `file:line: problem`.
    fn error_at(&self, at: usize, what: &str) -> ExitError {
        let line = self.text[..at.min(self.text.len())].matches('\n').count() + 1;
        usage_error(format!("{}:{line}: {what}", self.path.display()))
    }
}

/// Shortens a text from the file, to quote it in an error.
fn truncate(text: &str) -> String {
    let text = &*without_credentials(text);
    if text.chars().count() <= EXCERPT_CHARS_MAX {
        return text.to_owned();
    }
    let mut text: String = text.chars().take(EXCERPT_CHARS_MAX).collect();
    text.push('…');
    text
}

/// Leaves out the user and the password of the URLs in a text.
fn without_credentials(text: &str) -> Cow<'_, str> {
    let Some((before, after)) = text.rsplit_once('@') else {
        return text.into();
    };
    match before
        .find("://")
        .map(|at| at + "://".len())
        .or_else(|| before.find(':'))
    {
        Some(end) => format!("{}…@{after}", &before[..end]).into(),
        None => text.into(),
    }
}

pub(super) fn find_option<'a>(
    key: &str,
    commands: &[&'a Command],
) -> Option<(&'a Command, &'a Arg)> {
    if EXCLUDED_OPTIONS.contains(&key) || ONLY_TYPED.contains(&key) {
        return None;
    }
    let find = |command: &&'a Command| {
        let arg = command
            .get_arguments()
            .find(|arg| arg.get_long() == Some(key))?;
        Some((*command, arg))
    };
    commands.iter().find_map(find)
}

fn known_keys(commands: &[&Command]) -> Vec<String> {
    let options = commands.iter().flat_map(|command| command.get_arguments());
    let mut keys: Vec<String> = options
        .filter_map(Arg::get_long)
        .filter(|key| !EXCLUDED_OPTIONS.contains(key) && !ONLY_TYPED.contains(key))
        .map(str::to_owned)
        .collect();
    keys.sort();
    keys.dedup();
    keys
}

/// Returns the values as they would follow the option on a command line. An option that may be repeated also takes
/// an array.
fn option_values(arg: &Arg, value: &Spanned<DeValue<'_>>) -> Result<Vec<String>, String> {
    let written = match value.get_ref() {
        DeValue::Array(items) if option_values::is_list(arg) => {
            let item = |item: &Spanned<DeValue<'_>>| option_value(arg, item.get_ref());
            items.iter().map(item).collect::<Result<Vec<_>, _>>()?
        }
        single => vec![option_value(arg, single)?],
    };
    let texts: Vec<&str> = written.iter().map(String::as_str).collect();
    Ok(option_values::split_list(arg, &texts).unwrap_or(written))
}

fn option_value(arg: &Arg, value: &DeValue<'_>) -> Result<String, String> {
    let wanted = match arg.get_action() {
        ArgAction::SetTrue => "true or false",
        _ if option_values::is_number(arg) => "a number",
        ArgAction::Append => "a string in quotes, or several in brackets",
        _ => "a string in quotes",
    };
    match value {
        DeValue::Boolean(on) if wanted == "true or false" => Ok(on.to_string()),
        DeValue::Integer(number) if wanted == "a number" || may_be_number(arg) => {
            Ok(number.to_string())
        }
        DeValue::String(text) if wanted.starts_with("a string") => Ok(text.to_string()),
        _ => Err(format!(", but must be {wanted}{}", help_summary(arg))),
    }
}

/// Returns whether a bare number is one of the option's forms, as a port is of an address. The option's parser judges it.
fn may_be_number(arg: &Arg) -> bool {
    const FORMS: [&str; 9] = [
        "N",
        "COUNT",
        "DAYS",
        "MS",
        "WAITS",
        "SIZE",
        "PORT",
        "ADDR:PORT",
        "ID",
    ];
    let mut forms = arg.get_value_names().unwrap_or_default().iter();
    forms.any(|form| FORMS.contains(&form.as_str()))
}

/// Returns the first words of the option's help, in brackets.
fn help_summary(arg: &Arg) -> String {
    let help = arg.get_help().map(ToString::to_string).unwrap_or_default();
    let few = help.split([';', '\n']).next().unwrap_or_default();
    let few = few.split(" [default").next().unwrap_or_default().trim();
    if few.is_empty() {
        return String::new();
    }
    format!(" ({few})")
}

fn key_name<'a>(value: &'a DeValue<'_>) -> Result<&'a str, String> {
    match value {
        DeValue::String(text) => Ok(text),
        _ => {
            Err("a key is a string such as \"ctrl-k\", or a list of strings in brackets".to_owned())
        }
    }
}

/// Validates the values with the same clap parsers that validate the command line.
fn check_value(command: &Command, key: &str, arg: &Arg, values: &[String]) -> Result<(), String> {
    if option_values::is_flag(arg) {
        return Ok(());
    }
    if option_values::is_path(arg) {
        let expanded = values
            .iter()
            .try_for_each(|value| option_values::expand_path(value.as_ref()).map(drop));
        return expanded.map_err(|why| format!(": {why}"));
    }
    let alone = command
        .clone()
        .no_binary_name(true)
        .mut_args(|arg| arg.required(false));
    let options = values.iter().map(|value| format!("--{key}={value}"));
    match alone.try_get_matches_from(options) {
        Ok(_) => Ok(()),
        // An option that this one needs is looked for later, among all settings.
        Err(error) if error.kind() == clap::error::ErrorKind::MissingRequiredArgument => Ok(()),
        // The message leaves out the option's name, because the user wrote a key in the file, not an option.
        Err(error) => Err(format!(": {}", error_reason(&error))),
    }
}

/// Returns why a value is refused, without the text that clap puts around it.
pub(super) fn error_reason(error: &clap::Error) -> String {
    let source = std::error::Error::source(error).map(ToString::to_string);
    let why = source.unwrap_or_else(|| {
        let words = error.render().to_string();
        let first = words.lines().next().unwrap_or_default();
        first.trim_start_matches("error: ").to_owned()
    });
    match why.as_str() {
        "invalid digit found in string" => "that is not a whole number".to_owned(),
        _ => why,
    }
}

/// Returns the path of the configuration file: the one that `--config` or its environment variable names, else the
/// default path if a file exists there.
pub(super) fn locate(named: Option<PathBuf>, usual: Option<PathBuf>) -> Option<PathBuf> {
    named.or_else(|| usual.filter(|path| path.exists()))
}
