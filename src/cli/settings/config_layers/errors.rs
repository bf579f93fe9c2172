//! Words clap's errors, so that they name the place in which the user has written a value.

use std::ffi::OsStr;

use clap::error::{ContextKind, ContextValue, ErrorKind};

use super::{ConfigLayers, Layer, LayerValue};
use crate::cli::command_line::usage_hints::CommandLine;
use crate::cli::process::exit_error::{ExitError, usage_error};
use crate::cli::settings::config_file;
use crate::cli::settings::option_values::escape_invisible;

impl ConfigLayers {
    /// Returns the message if `error` is about an invalid value, else `None`. If the value came from an environment
    /// variable, the message names the variable instead of the option, which the user did not type.
    pub(super) fn value_error(
        &self,
        error: &clap::Error,
        given: &[LayerValue<'_>],
    ) -> Option<ExitError> {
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
}

/// Returns clap's error with a hint. Control characters in the typed text are escaped for the terminal.
pub(super) fn explain_clap_error(typed: CommandLine<'_>, mut error: clap::Error) -> ExitError {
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
