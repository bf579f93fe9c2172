//! Merges the settings of a program: a command line option overrides an environment variable, which overrides the
//! configuration file, which overrides the default.
//!
//! Each of these sources is a layer. The values of all layers become one command line, and clap parses it. So every
//! layer has the same names, formats and checks. If values of two layers conflict, only the overriding layer's value is
//! used.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use clap::builder::ValueParser;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::parser::ValueSource;
use clap::{Arg, ArgMatches, Command, Parser};

use super::address::QUOTES;
use super::bundle::{Override, SettingsSource};
use super::ignored_settings::Server;
use super::option_values::{self, escape_invisible};
use super::secret::SECRET_VARIABLE;
use super::{config_file, dirs};
use crate::cli::command_line::help::with_grouped_commands;
use crate::cli::command_line::option_groups::with_grouped_options;
use crate::cli::command_line::usage_hints::CommandLine;
use crate::cli::commands::export::Export;
use crate::cli::commands::send::Send;
use crate::cli::process::exit_error::{ExitError, print_notice, usage_error};
use crate::cli::{Program, clap_definition};

/// Options of the terminal client that people rarely change: `-h` omits them, and `--help` has them.
const HIDDEN_IN_HELP: [&str; 7] = [
    "ca", "images", "keys", "plain", "no_joins", "chats", "save_as",
];

/// Options that count only on the command line. A script that has its own `$CHAT_FILE` must not upload that file.
pub(super) const ONLY_TYPED: [&str; 15] = [
    "chats",
    "save-as",
    "mail",
    "download",
    "file",
    "file-name",
    "files",
    "forward",
    "output",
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

    fn name_ignored(&self, command: &Command, given: &[LayerValue<'_>], file: Option<&Path>) {
        let server = Server {
            program: self.program,
            command,
            given: given
                .iter()
                .filter_map(|option| option.arg.get_long())
                .collect(),
            is_checking: !values_of(given, "check_config").is_empty(),
        };
        let mut lines = server.ignored_keys(&file.map_or(Vec::new(), config_file::all_keys));
        lines.extend(server.ignored_variables(|name| {
            std::env::var_os(name).is_some_and(|value| !value.is_empty())
        }));
        lines.iter().for_each(|line| print_notice("warning", line));
    }

    /// Warns if the file has a URL with a login, and all users of the machine can read it.
    fn warn_of_readable_password(&self, path: &Path, settings: &[config_file::Setting]) {
        let mode = std::fs::metadata(path).map_or(0, |file| file.permissions().mode());
        let has_login = |setting: &&config_file::Setting| {
            mode & 0o004 != 0 && setting.values.iter().any(|url| url.contains('@'))
        };
        for setting in settings.iter().filter(has_login) {
            let (service, place) = match &setting.key[..] {
                "nats" => ("NATS", "a file for nats-credentials".to_owned()),
                "smtp" => ("SMTP", format!("${}", self.variable_name("smtp"))),
                _ => continue,
            };
            let path = path.display();
            let warning = format!(
                "all users may read the {service} password in {path}: move it to {place}, or chmod o-r {path}"
            );
            print_notice(self.program.name(), &warning);
        }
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

    /// Returns the message if `error` is about an invalid value, else `None`. If the value came from an environment
    /// variable, the message names the variable instead of the option, which the user did not type.
    fn value_error(&self, error: &clap::Error, given: &[LayerValue<'_>]) -> Option<ExitError> {
        let said = |kind| match error.get(kind) {
            Some(ContextValue::String(text)) => Some(text.clone()),
            Some(_) | None => None,
        };
        if error.kind() != ErrorKind::ValueValidation {
            return None;
        }
        let option = said(ContextKind::InvalidArg)?;
        let value = said(ContextKind::InvalidValue)?;
        let of_variable = given.iter().find_map(|given| {
            let long = given.arg.get_long()?;
            let is_this = option.split([' ', '=']).next() == Some(&format!("--{long}"));
            (is_this && given.layer == Layer::Variable).then(|| self.variable_name(long))
        });
        let may_show = !option.starts_with("--nats") && !option.starts_with("--smtp");
        let place = of_variable.unwrap_or(option);
        if !may_show {
            // The URL of a NATS or SMTP server can contain a password.
            let why = config_file::error_reason(error);
            return Some(usage_error(format!("invalid value for '{place}': {why}")));
        }
        let value = escape_invisible(OsStr::new(&value));
        let why = config_file::error_reason(error);
        Some(usage_error(format!(
            "invalid value '{value}' for '{place}': {why}"
        )))
    }

    /// Adds to each option the name of its environment variable, so that the help and the man page show it.
    pub(crate) fn with_variables(&self, bare: Command) -> Command {
        let with_variable = |arg: Arg| match self.variable_of(&arg) {
            Some(variable) => arg.env(variable).hide_env_values(true),
            None => arg,
        };
        map_args(bare, &with_variable)
    }

    /// If `error` is clap's help, returns the shorter help of [`ConfigLayers::short_help`] in its place.
    fn with_own_help(&self, error: clap::Error, arguments: &[OsString]) -> clap::Error {
        if error.kind() != ErrorKind::DisplayHelp {
            return error;
        }
        let own = self.short_help().try_get_matches_from(arguments).err();
        own.filter(|own| own.kind() == error.kind())
            .unwrap_or(error)
    }

    /// Groups the commands and the options, and shortens the terminal client's help to one screen. Hides each option's
    /// environment variable, because a note at the end of the help explains the variables.
    fn short_help(&self) -> Command {
        let command = clap_definition(self.program);
        if self.program == Program::Chat {
            let shortened = |arg: Arg| match arg.get_id().as_str() {
                "log" => arg.help("error, warn, info or debug [default: warn]"),
                "config" => arg.help("Configuration file [default: ~/.config/chat/config.toml]"),
                _ => arg,
            };
            let command = map_args(command, &shortened);
            let grouped = |part| with_grouped_options(part, self.program.table());
            return with_grouped_commands(command.mut_subcommands(grouped));
        }
        if self.program != Program::Tui {
            return with_grouped_options(command, self.program.table());
        }
        let command = command.mut_args(|arg| {
            let is_setting = HIDDEN_IN_HELP.contains(&arg.get_id().as_str());
            arg.hide_env(true).hide_short_help(is_setting)
        });
        let command = command.mut_arg("config", |arg| {
            arg.help("Settings [default: ~/.config/chat/config.toml]")
        });
        command.mut_arg("log", |arg| {
            arg.help("Log level, such as `info` [default: off]")
        })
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

/// Returns clap's error with a hint. Control characters in the typed text are escaped for the terminal.
fn explain_clap_error(typed: CommandLine<'_>, mut error: clap::Error) -> ExitError {
    typed.add_hint(&mut error);
    let typed = [
        ContextKind::InvalidArg,
        ContextKind::InvalidValue,
        ContextKind::InvalidSubcommand,
    ];
    for kind in typed {
        if let Some(ContextValue::String(text)) = error.get(kind) {
            let text = escape_invisible(OsStr::new(text));
            error.insert(kind, ContextValue::String(text));
        }
    }
    ExitError::Usage(Box::new(error))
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

/// Returns the subcommands with which the arguments begin, such as `import irc`, and the last of them with the global
/// options that it inherits.
fn named_command<'a>(program: &Command, arguments: &'a [OsString]) -> (Vec<&'a str>, Command) {
    let mut path = Vec::new();
    let mut command = program;
    let mut inherited = Vec::new();
    for name in arguments.iter().skip(1).map_while(|word| word.to_str()) {
        let Some(inner) = command.find_subcommand(name) else {
            break;
        };
        inherited.extend(command.get_arguments().filter(|arg| arg.is_global_set()));
        path.push(name);
        command = inner;
    }
    inherited.retain(|arg| {
        command
            .get_arguments()
            .all(|own| own.get_id() != arg.get_id())
    });
    (path, command.clone().args(inherited))
}

/// Returns whether variables and the file set the command's own options. That takes a `--config` of its own: the global
/// one of a noun configures only the connection.
fn has_settings(command: &Command) -> bool {
    let mut options = command.get_arguments();
    options.any(|arg| arg.get_id() == "config" && !arg.is_global_set())
}

/// Returns the commands whose options the program's table in the configuration file can set: this one, or some of those
/// below it.
pub(crate) fn configurable_commands(command: &Command) -> Vec<&Command> {
    if has_settings(command) {
        return vec![command];
    }
    command
        .get_subcommands()
        .flat_map(configurable_commands)
        .collect()
}

/// Changes the options of the [`configurable_commands`].
fn map_args(command: Command, change: &dyn Fn(Arg) -> Arg) -> Command {
    if has_settings(&command) {
        command.mut_args(change)
    } else {
        command.mut_subcommands(|inner| map_args(inner, change))
    }
}

/// Adds the default command: `chat` alone means `chat up`.
pub(crate) fn with_default_command(mut arguments: Vec<OsString>) -> Vec<OsString> {
    let stands_alone = ["-h", "--help", "-V", "--version"];
    let first = arguments.get(1).and_then(|first| first.to_str());
    let is_option = first.is_some_and(|first| first.starts_with('-'));
    if arguments.len() <= 1 || (is_option && !first.is_some_and(|f| stands_alone.contains(&f))) {
        arguments.insert(arguments.len().min(1), OsString::from("up"));
    }
    arguments
}

#[cfg(test)]
mod tests;
