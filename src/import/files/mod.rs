//! Reads files, folders and archives, a piece at a time. Every error names the file, and the line if there is one.
//!
//! `bundle` lists the files of a folder or an archive, `text` reads the lines of one, and `objects` its JSON objects.

mod bundle;
mod disk_space;
mod objects;
#[cfg(test)]
mod tests;
mod text;
mod wrapping;

use std::fmt::Display;
use std::io;
use std::path::Path;

pub(super) use self::bundle::{Bundle, BundledFile, for_each_bundle, inner_name, slack_file_id};
pub(super) use self::disk_space::check_space;
pub(super) use self::objects::JsonFormat;

pub(super) const MIB: usize = 1024 * 1024;

#[derive(Debug, thiserror::Error)]
#[error("{place}: {problem}; nothing was imported")]
pub(super) struct ReadError {
    place: String,
    problem: String,
}

impl ReadError {
    pub(super) fn new(path: &Path, problem: impl Display) -> ReadError {
        ReadError {
            place: path.display().to_string(),
            problem: problem.to_string(),
        }
    }

    fn in_line(path: &Path, line: usize, problem: impl Display) -> ReadError {
        ReadError {
            place: line_of(path, line),
            problem: problem.to_string(),
        }
    }
}

pub(super) fn line_of(path: &Path, line: usize) -> String {
    format!("{}, line {line}", path.display())
}

/// Explains a failure of a temporary file, which is mostly a full disk.
pub(super) fn temporary_file_problem(error: io::Error) -> String {
    format!(
        "a temporary file in {} has failed ({error}): name a folder with more space in TMPDIR",
        std::env::temp_dir().display()
    )
}

fn unreadable(error: io::Error) -> String {
    format!("cannot be read ({error})")
}
