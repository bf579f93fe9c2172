//! Expands paths that no shell has expanded: from the configuration file, from a service's environment variables, or
//! from quoted arguments.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};

/// An expanded path. A file or folder that exists under the literal, unexpanded name takes precedence.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct ExpandedPath {
    pub path: PathBuf,
    /// The expanded path that was not used. Set only if the literal path exists, in which case `path` is the literal
    /// path.
    pub shadowed: Option<PathBuf>,
}

/// Expands a leading `~`, `~NAME` or variable as a shell does, and trims white space. Keeps the unexpanded path if it
/// exists, because earlier versions did not expand paths and may have created a folder named `~`.
///
/// # Errors
/// When the variable is not set, or the home folder is unknown.
pub(crate) fn expand(written: &OsStr) -> Result<ExpandedPath, String> {
    let literal = PathBuf::from(written);
    let Some(text) = written.to_str() else {
        return Ok(ExpandedPath {
            path: literal,
            shadowed: None,
        });
    };
    let meant = expand_text(text.trim())?;
    if meant != literal && literal.symlink_metadata().is_ok() {
        return Ok(ExpandedPath {
            path: literal,
            shadowed: Some(meant),
        });
    }
    Ok(ExpandedPath {
        path: meant,
        shadowed: None,
    })
}

fn expand_text(text: &str) -> Result<PathBuf, String> {
    let (first, rest) = text.split_once('/').unwrap_or((text, ""));
    let start = if let Some(user) = first.strip_prefix('~') {
        home(user)?
    } else if let Some(variable) = first.strip_prefix('$') {
        let name = variable.trim_start_matches('{').trim_end_matches('}');
        Some(
            env_value(name)
                .ok_or_else(|| format!("the variable {name} is not set: write the whole path"))?,
        )
    } else {
        None
    };
    Ok(match start {
        Some(start) if rest.is_empty() => PathBuf::from(start),
        Some(start) => Path::new(&start).join(rest),
        None => PathBuf::from(text),
    })
}

/// Returns the home folder of `user`, or of the current user if `user` is empty. Returns `None` for an unknown name,
/// because a shell then leaves the text unchanged.
fn home(user: &str) -> Result<Option<OsString>, String> {
    if user.is_empty() {
        let home = directories::BaseDirs::new().map(|folders| folders.home_dir().into());
        return home.map(Some).ok_or_else(|| {
            "~ is the home folder, but $HOME is not set: write the whole path".to_owned()
        });
    }
    let known = nix::unistd::User::from_name(user).ok().flatten();
    Ok(known.map(|user| user.dir.into()))
}

fn env_value(name: &str) -> Option<OsString> {
    std::env::var_os(name).filter(|value| !value.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn path(written: &str) -> String {
        let expanded = expand(OsStr::new(written)).unwrap();
        expanded.path.to_str().unwrap().to_owned()
    }

    #[test]
    fn home_folders_and_variables_in_paths_are_expanded_as_in_a_shell() {
        let home = std::env::var("HOME").unwrap();
        for written in ["~/chat", "$HOME/chat", "${HOME}/chat", " ~/chat\r"] {
            assert_eq!(path(written), format!("{home}/chat"), "{written}");
        }
        assert_eq!(path("~"), home);
        assert!(path("~root/chat").ends_with("/chat") && !path("~root/chat").starts_with('~'));
        for plain in ["/srv/chat", "chat", "a/~/b", "~nobody-has-this-name/chat"] {
            assert_eq!(path(plain), plain);
        }
        let unset = expand(OsStr::new("$CHAT_TEST_IS_NOT_SET/x")).unwrap_err();
        assert!(unset.contains("CHAT_TEST_IS_NOT_SET is not set"), "{unset}");
    }

    #[test]
    fn a_folder_with_a_trailing_control_character_in_its_name_stays_in_use() {
        let folder = tempfile::tempdir().unwrap();
        let made = folder.path().join("n1\r");
        std::fs::create_dir(&made).unwrap();
        let expanded = expand(made.as_os_str()).unwrap();
        let meant = folder.path().join("n1");
        assert_eq!(
            expanded,
            ExpandedPath {
                path: made,
                shadowed: Some(meant)
            }
        );
    }
}
