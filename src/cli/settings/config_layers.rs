//! Merges the settings of a program: a command line option overrides an environment variable, which overrides the
//! configuration file, which overrides the default.
//!
//! Each of these sources is a layer. If values of two layers conflict, only the overriding layer's value is used. clap
//! takes values only as arguments, so the merged values go to it in that form. Every layer thus has the same names,
//! formats and checks, and the settings need no second schema.

mod command_tree;
mod errors;
mod help;
mod warnings;

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;

use clap::builder::ValueParser;
use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{Arg, ArgMatches, Command, Parser};

pub(crate) use self::command_tree::configurable_commands;
use self::command_tree::{has_settings, map_args, named_command};
use self::errors::explain_clap_error;
use super::address::QUOTES;
use super::bundle::{Override, SettingsSource};
use super::option_values::{self, escape_invisible};
use super::secret::SECRET_VARIABLE;
use super::{config_file, dirs};
use crate::cli::Program;
use crate::cli::command_line::usage_hints::CommandLine;
use crate::cli::commands::export::Export;
use crate::cli::commands::send::Send;
use crate::cli::process::exit_error::{ExitError, print_notice, usage_error};

/// Options that count only on the command line. A script that has its own `$CHAT_FILE` must not upload that file.
pub(super) const ONLY_TYPED: [&str; 16] = [
    "chats",
    "save-as",
    "mail",
    "download",
    "file",
    "file-name",
    "files",
    "forward",
    "output",
    "page",
    "practice",
    "print-id",
    "replace",
    "reply-to",
    "stdin",
    "stdout",
];

const CONNECTION_OPTIONS: [&str; 6] = ["node", "ca", "name", "token_file", "config", "log"];

/// The sources of the settings of one program.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ConfigLayers {
    pub program: Program,
    /// Whether variables and the file set only the options of [`CONNECTION_OPTIONS`].
    pub only_connection: bool,
}

/// The source of a value. Each source overrides the sources below it in this list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Layer {
    Option,
    Variable,
    File,
}

/// An option and its values from one source: the command line, the environment or the configuration file.
#[derive(Debug)]
struct LayerValue<'a> {
    arg: &'a Arg,
    layer: Layer,
    /// The values as they would follow the option on a command line; for a flag, `true` or `false`.
    values: Vec<OsString>,
}

impl ConfigLayers {
    /// Reads the options of `P` from `arguments`, the environment variables and the configuration file. `arguments`
    /// begins with the program's name.
    ///
    /// # Errors
    /// When any of them cannot be read, and for `--help` and `--version`.
    pub(crate) fn read<P: Parser>(&self, arguments: &[OsString]) -> Result<P, ExitError> {
        self.read_noting(arguments, &mut SettingsSource::default())
    }

    /// Like [`ConfigLayers::read`], and notes in `source` where the values have come from.
    pub(crate) fn read_noting<P: Parser>(
        &self,
        arguments: &[OsString],
        source: &mut SettingsSource,
    ) -> Result<P, ExitError> {
        let bare = P::command();
        let (path, command) = named_command(&bare, arguments);
        let command = &command;
        let part = path.first().copied();
        let line = CommandLine {
            program: self.program,
            subcommand: part,
            arguments,
        };
        let usage = |error| explain_clap_error(line, self.with_own_help(error, arguments));
        if !has_settings(command) {
            return P::try_parse_from(arguments).map_err(usage);
        }
        let typed = self.parse_arguments(&bare, arguments).map_err(usage)?;
        let matches = path.iter().fold(&typed, |outer, name| {
            outer.subcommand_matches(name).unwrap_or(outer)
        });
        let given = self.merge(command, from_arguments(command, matches), source)?;
        if part == Some("up") || matches!(self.program, Program::Node | Program::Web) {
            self.name_ignored(command, &given, source.file.as_deref());
        }
        let whole = merged_arguments(arguments.first(), &path, &given);
        P::try_parse_from(whole).map_err(|error| match self.value_error(&error, &given) {
            Some(stop) => stop,
            None => {
                // Parses the user's command line again by itself, so that the error does not mention options from the
                // environment or the configuration file.
                let own = bare.clone().try_get_matches_from(arguments).err();
                let own = own.filter(|own| own.kind() == error.kind());
                usage(own.unwrap_or(error))
            }
        })
    }

    /// Reads the options of `P` for a command whose arguments clap has parsed already. `typed` has the values that the
    /// user gave, by the options' long names. The environment variables and the configuration file add the rest.
    ///
    /// # Errors
    /// When any of them cannot be read.
    pub(crate) fn complete<P: Parser>(
        &self,
        typed: &[(&str, Vec<OsString>)],
    ) -> Result<P, ExitError> {
        let command = P::command();
        let typed = command.get_arguments().filter_map(|arg| {
            let (_, values) = typed
                .iter()
                .find(|(long, _)| arg.get_long() == Some(long))?;
            (!values.is_empty()).then(|| LayerValue {
                arg,
                layer: Layer::Option,
                values: values.clone(),
            })
        });
        let given = self.merge(&command, typed.collect(), &mut SettingsSource::default())?;
        let whole = merged_arguments(Some(&self.program.name().into()), &[], &given);
        P::try_parse_from(whole).map_err(|error| {
            self.value_error(&error, &given)
                .unwrap_or_else(|| ExitError::Usage(Box::new(error)))
        })
    }

    /// Returns the values that count: the typed ones, then those of the variables, then those of the file.
    fn merge<'a>(
        &self,
        command: &'a Command,
        typed: Vec<LayerValue<'a>>,
        source: &mut SettingsSource,
    ) -> Result<Vec<LayerValue<'a>>, ExitError> {
        let mut given = Vec::new();
        self.add_layer(&mut given, command, typed)?;
        self.add_layer(&mut given, command, self.read_variables(command)?)?;
        let named = values_of(&given, "config").first().map(PathBuf::from);
        self.program.table().clone_into(&mut source.table);
        source.working_folder = std::env::current_dir().unwrap_or_default();
        source.overrides = given.iter().filter_map(LayerValue::as_override).collect();
        if let Some(path) = config_file::locate(named, dirs::config_file()) {
            source.file = std::path::absolute(&path).ok();
            let settings = config_file::read_settings(&path, self.program)?;
            self.warn_of_readable_password(&path, &settings);
            let settings = settings.into_iter().filter_map(|setting| {
                let mut options = command
                    .get_arguments()
                    .filter(|arg| arg.get_id() != Send::JSON && !arg.is_global_set());
                let arg = options.find(|arg| arg.get_long() == Some(setting.key.as_str()))?;
                let values = setting.values.into_iter().map(OsString::from).collect();
                Some(LayerValue {
                    arg,
                    layer: Layer::File,
                    values,
                })
            });
            self.add_layer(&mut given, command, settings.collect())?;
            if !values_of(&given, "check_config").is_empty() {
                config_file::check_all(&path)?;
            }
        }
        Ok(given)
    }

    /// Parses only the command line, without the environment variables and the configuration file. Each value stays as
    /// the user typed it.
    fn parse_arguments(
        &self,
        bare: &Command,
        arguments: &[OsString],
    ) -> Result<ArgMatches, clap::Error> {
        let as_typed = |arg: Arg| {
            let arg = arg.required(false);
            if arg.get_action().takes_values() {
                arg.value_parser(ValueParser::os_string())
            } else {
                arg
            }
        };
        let loose = map_args(bare.clone(), &as_typed);
        let error = match loose.clone().try_get_matches_from(arguments) {
            Ok(matches) => return Ok(matches),
            Err(error) => error,
        };
        match error.kind() {
            // An environment variable or the configuration file may provide the missing option.
            ErrorKind::MissingRequiredArgument => {
                loose.ignore_errors(true).try_get_matches_from(arguments)
            }
            // The parser above treats all options as optional, so its usage text is wrong. Parses again with the
            // original definition, to get an error that shows which options are required.
            kind => {
                let own = bare.clone().try_get_matches_from(arguments).err();
                Err(own.filter(|own| own.kind() == kind).unwrap_or(error))
            }
        }
    }

    /// Reads the program's environment variables.
    fn read_variables<'a>(&self, command: &'a Command) -> Result<Vec<LayerValue<'a>>, ExitError> {
        let mut given = Vec::new();
        for arg in command.get_arguments() {
            let Some(variable) = self.variable_of(arg) else {
                continue;
            };
            // An empty variable counts as unset, because `NAME= command` is how people unset one for a single command.
            let value = std::env::var_os(&variable).filter(|value| !value.is_empty());
            let Some(mut value) = value else {
                continue;
            };
            if !option_values::is_path(arg) {
                // The value may come from a file with Windows line ends, or may still have its quotes.
                let Some(text) = value.to_str() else {
                    return Err(usage_error(format!("${variable} is not UTF-8")));
                };
                let text = text.trim().trim_matches(QUOTES);
                if text.is_empty() {
                    continue;
                }
                value = OsString::from(text);
            }
            if option_values::is_flag(arg) {
                value = parse_flag(&value, &variable)?;
            }
            let values = vec![value];
            given.push(LayerValue {
                arg,
                layer: Layer::Variable,
                values,
            });
        }
        Ok(given)
    }

    /// Adds the values of a lower-priority source to `given`. Skips each option that a higher-priority source has set,
    /// or that conflicts with an option of such a source.
    fn add_layer<'a>(
        &self,
        given: &mut Vec<LayerValue<'a>>,
        command: &Command,
        weaker: Vec<LayerValue<'a>>,
    ) -> Result<(), ExitError> {
        // Adds the flags first, so that a flag wins over a conflicting option of the same source. For example,
        // `no-web = true` in the file wins over an address in `web`.
        let (flags, others): (Vec<_>, Vec<_>) = weaker
            .into_iter()
            .partition(|new| option_values::is_flag(new.arg));
        for mut new in flags.into_iter().chain(others) {
            let is_beaten = new.layer != Layer::Option
                && given.iter().any(|other| {
                    other.arg.get_id() == new.arg.get_id()
                        || (other.is_active()
                            && new.is_active()
                            && are_exclusive(command, other.arg, new.arg)
                            && !are_two_certificates(other, &new))
                });
            let is_wanted = !self.only_connection
                || new.layer == Layer::Option
                || CONNECTION_OPTIONS.contains(&new.arg.get_id().as_str());
            if is_wanted && !is_beaten && !is_overridden_by_secret(&new) {
                new.values = self.normalized(&new)?;
                given.push(new);
            }
        }
        Ok(())
    }

    /// Returns the values in the form that clap expects: lists are split into items, and `~` in paths is replaced.
    fn normalized(&self, new: &LayerValue<'_>) -> Result<Vec<OsString>, ExitError> {
        if option_values::is_path(new.arg) {
            let expand = |written: &OsString| {
                let place = self.source_name(new);
                let (path, told) = option_values::expand_path(written).map_err(|why| {
                    usage_error(format!("{place} {}: {why}", escape_invisible(written)))
                })?;
                if let Some(line) = told {
                    print_notice(self.program.name(), &format!("{place} {line}"));
                }
                Ok(path)
            };
            return new.values.iter().map(expand).collect();
        }
        let texts: Option<Vec<&str>> = new.values.iter().map(|value| value.to_str()).collect();
        let items = texts.and_then(|texts| option_values::split_list(new.arg, &texts));
        let items = items.map(|items| items.into_iter().map(OsString::from).collect());
        Ok(items.unwrap_or_else(|| new.values.clone()))
    }

    /// Names the option, environment variable or configuration key that set a value, for use in error messages.
    fn source_name(&self, given: &LayerValue<'_>) -> String {
        let long = given.arg.get_long().unwrap_or_default();
        match given.layer {
            Layer::Option => format!("--{long}"),
            Layer::Variable => self.variable_name(long),
            Layer::File => format!("\"{long}\" in [{}]", self.program.table()),
        }
    }

    fn variable_of(&self, arg: &Arg) -> Option<String> {
        let long = arg
            .get_long()
            .filter(|long| !ONLY_TYPED.contains(long) && !arg.is_global_set());
        let long = long
            .filter(|_| ![Export::DATA, Export::ALL, Send::JSON].contains(&arg.get_id().as_str()));
        long.map(|long| self.variable_name(long))
    }

    /// Returns the name of the environment variable for an option.
    pub(super) fn variable_name(&self, long: &str) -> String {
        let name = format!("{}_{long}", self.program.name());
        name.to_uppercase().replace('-', "_")
    }
}

impl LayerValue<'_> {
    /// Returns the setting that would have the same effect in the configuration file.
    fn as_override(&self) -> Option<(String, Override)> {
        let key = self
            .arg
            .get_long()
            .filter(|key| !config_file::EXCLUDED_OPTIONS.contains(key))?;
        let text = |value: &OsString| {
            let absolute = std::path::absolute(value)
                .ok()
                .filter(|_| option_values::is_path(self.arg));
            absolute
                .map_or(value.clone(), PathBuf::into_os_string)
                .to_string_lossy()
                .into_owned()
        };
        let texts = Vec::from_iter(self.values.iter().map(text));
        let value = if option_values::is_flag(self.arg) {
            Override::Flag(self.is_active())
        } else if option_values::is_number(self.arg) {
            Override::Numbers(texts.iter().filter_map(|text| text.parse().ok()).collect())
        } else {
            Override::Values(texts)
        };
        Some((key.to_owned(), value))
    }

    /// Returns false only for a flag that is set to false. Such a flag conflicts with no other option.
    fn is_active(&self) -> bool {
        !option_values::is_flag(self.arg) || self.values[0] == "true"
    }
}

/// Returns the options that the user gave on the command line.
fn from_arguments<'a>(command: &'a Command, matches: &ArgMatches) -> Vec<LayerValue<'a>> {
    let typed = command.get_arguments().filter(|arg| {
        matches.value_source(arg.get_id().as_str()) == Some(ValueSource::CommandLine)
    });
    typed
        .map(|arg| {
            let values = if arg.get_action().takes_values() {
                let values = matches.get_raw(arg.get_id().as_str());
                values.into_iter().flatten().map(OsStr::to_owned).collect()
            } else {
                vec![OsString::from("true")]
            };
            LayerValue {
                arg,
                layer: Layer::Option,
                values,
            }
        })
        .collect()
}

/// Returns one command line with the values of all sources.
fn merged_arguments(
    program: Option<&OsString>,
    path: &[&str],
    given: &[LayerValue<'_>],
) -> Vec<OsString> {
    let mut line: Vec<OsString> = program.cloned().into_iter().collect();
    line.extend(path.iter().map(OsString::from));
    let mut positional = vec![OsString::from("--")];
    for given in given {
        match given.arg.get_long() {
            Some(long) if given.arg.get_action().takes_values() => {
                line.extend(given.values.iter().map(|value| {
                    let mut option = OsString::from(format!("--{long}="));
                    option.push(value);
                    option
                }));
            }
            Some(long) if given.is_active() => line.push(OsString::from(format!("--{long}"))),
            Some(_) => {}
            None => positional.extend(given.values.iter().cloned()),
        }
    }
    if positional.len() > 1 {
        line.append(&mut positional);
    }
    line
}

/// Returns true if `new` is the `secret-file` setting from the configuration file, and `$CHAT_SECRET_KEY` overrides it.
fn is_overridden_by_secret(new: &LayerValue<'_>) -> bool {
    new.layer == Layer::File
        && new.arg.get_id() == "secret_file"
        && std::env::var_os(SECRET_VARIABLE).is_some_and(|secret| !secret.is_empty())
}

/// Returns true if one source has both `https` and a certificate's file. Neither wins then, and clap reports the conflict.
fn are_two_certificates(one: &LayerValue<'_>, other: &LayerValue<'_>) -> bool {
    let mut ids = [one, other].map(|value| value.arg.get_id().as_str());
    ids.sort_unstable();
    one.layer == other.layer && matches!(ids, ["https", "tls_cert" | "tls_key"])
}

fn values_of<'a>(given: &'a [LayerValue<'_>], id: &str) -> &'a [OsString] {
    let found = given
        .iter()
        .find(|given| given.arg.get_id() == id && given.is_active());
    found.map_or(&[], |given| &given.values)
}

fn are_exclusive(command: &Command, one: &Arg, other: &Arg) -> bool {
    let names = |one: &Arg, other: &Arg| {
        let excluded = command.get_arg_conflicts_with(one);
        excluded.iter().any(|arg| arg.get_id() == other.get_id())
    };
    names(one, other) || names(other, one)
}

/// Converts the value of a flag's environment variable to the text `true` or `false`.
fn parse_flag(value: &OsStr, variable: &str) -> Result<OsString, ExitError> {
    let lower = value.as_bytes().to_ascii_lowercase();
    match lower.as_slice() {
        b"true" | b"yes" | b"on" | b"1" | b"t" | b"y" => Ok(OsString::from("true")),
        b"false" | b"no" | b"off" | b"0" | b"f" | b"n" => Ok(OsString::from("false")),
        _ => Err(usage_error(format!(
            "invalid value '{}' for '{variable}': it is true or false",
            escape_invisible(value)
        ))),
    }
}

#[cfg(test)]
mod tests;
