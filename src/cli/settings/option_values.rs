//! Converts the values that people write in settings and options to the form that clap expects: splits lists, and
//! expands paths as a shell would.

use std::any::TypeId;
use std::ffi::{OsStr, OsString};
use std::path::PathBuf;

use chat_protocol::invisible::is_visible;
use clap::{Arg, ArgAction};

use super::{address, path_expansion};

pub(super) fn is_flag(arg: &Arg) -> bool {
    matches!(arg.get_action(), ArgAction::SetTrue)
}

pub(super) fn is_path(arg: &Arg) -> bool {
    arg.get_value_parser().type_id() == TypeId::of::<PathBuf>()
}

pub(super) fn is_number(arg: &Arg) -> bool {
    let numbers = [
        TypeId::of::<u16>(),
        TypeId::of::<u32>(),
        TypeId::of::<usize>(),
    ];
    numbers
        .iter()
        .any(|number| arg.get_value_parser().type_id() == *number)
}

/// Returns whether the option may be repeated.
pub(super) fn is_list(arg: &Arg) -> bool {
    matches!(arg.get_action(), ArgAction::Append)
}

/// Splits the values into single items. Returns `None` if the caller should keep the values as they are.
pub(super) fn split_list(arg: &Arg, written: &[&str]) -> Option<Vec<String>> {
    if !is_list(arg) {
        return None;
    }
    let mut forms = arg.get_value_names().unwrap_or_default().iter();
    // A claim's value may contain commas, as the name of a group in LDAP does. Its parts would admit other people.
    let is_claim = forms.clone().any(|form| form.starts_with("CLAIM"));
    let separator = if is_claim { '\n' } else { ',' };
    let items = if forms.any(|form| form.starts_with("ADDR") || form.starts_with("PORT")) {
        address::split_addresses(&written.join(" "))
    } else {
        // Only commas separate these values, because a key binding may contain spaces.
        let items = written.iter().flat_map(|text| text.split(separator));
        let items = items.map(str::trim).filter(|item| !item.is_empty());
        items.map(str::to_owned).collect()
    };
    // Returns `None` for an empty value, so that the value stays unchanged and the option's parser reports the error.
    (!items.is_empty()).then_some(items)
}

/// Expands the path. The second value is a warning for the user, if any.
///
/// # Errors
/// When the path begins with a variable or a home folder that is not known.
pub(super) fn expand_path(written: &OsStr) -> Result<(OsString, Option<String>), String> {
    let expanded = path_expansion::expand(written)?;
    let told = expanded.shadowed.map(|meant| {
        let meant = escape_invisible(meant.as_os_str());
        format!(
            "'{}' exists with that literal name, and stays in use: move it to {meant}",
            escape_invisible(written)
        )
    });
    Ok((expanded.path.into_os_string(), told))
}

/// Returns a value for a message, with invisible characters escaped, such as `\r`.
pub(super) fn escape_invisible(value: &OsStr) -> String {
    let mut shown = String::new();
    for c in value.to_string_lossy().chars() {
        if c != ' ' && !is_visible(c) {
            shown.extend(c.escape_default());
        } else {
            shown.push(c);
        }
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invisible_characters_are_escaped_in_error_messages() {
        let value = escape_invisible(OsStr::new("a b\r\u{a0}é\u{feff}\u{1b}[2J"));
        assert_eq!(value, "a b\\r\\u{a0}é\\u{feff}\\u{1b}[2J");
    }
}
