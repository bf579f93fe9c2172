//! The files on this machine: those that the user attaches, and the download folder.

use std::fs::{self, File, Permissions};
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use chat_common::private_file;
use chat_protocol::files::{NAME_BYTES_MAX, start_of};
use directories::UserDirs;
use tempfile::NamedTempFile;

use crate::model::files::Source;
use crate::model::files::uploads::Attachment;
use crate::runtime::clipboard;

/// Completion looks at this many entries of a folder at most, because keys wait meanwhile.
const ENTRIES_MAX: usize = 20_000;

/// Maximum number behind the name of a download whose own name is taken.
const NUMBER_MAX: u32 = 10_000;

/// Returns the files to attach. What is no file yet becomes one in `copies`; `time` goes into the name of an image.
pub(super) fn open(source: Source, copies: &Path, time: &str) -> Result<Vec<Attachment>, String> {
    let (name, bytes) = match source {
        Source::Paths(paths) => return paths.iter().map(|path| describe(path)).collect(),
        Source::Text(text) => ("paste.txt".to_owned(), text.into_bytes()),
        Source::Clipboard => {
            let (ending, bytes) = clipboard::read_image()?;
            (format!("image-{time}.{ending}"), bytes)
        }
    };
    let path = write_copy(copies, &bytes);
    let path = path.map_err(|error| format!("{}: {error}", copies.display()))?;
    Ok(vec![Attachment::new(&name, path, bytes.len() as u64)])
}

fn write_copy(copies: &Path, bytes: &[u8]) -> io::Result<String> {
    private_file::create_private_dir(copies)?;
    let copy = tempfile::Builder::new().prefix("").tempfile_in(copies)?;
    let path = as_text(copy.path())?;
    fs::write(copy.path(), bytes)?;
    copy.keep()?;
    Ok(path)
}

/// Removes a file only if the client has made it.
pub(super) fn remove_copy(copies: &Path, path: &str) {
    if Path::new(path).parent() == Some(copies) {
        // Another client of the user may have removed it.
        let _ = fs::remove_file(path);
    }
}

/// Checks that a path names a file that can be read.
pub(super) fn describe(typed: &str) -> Result<Attachment, String> {
    let inspect = || -> io::Result<Attachment> {
        let path = std::path::absolute(expand_home(typed))?;
        let about = fs::metadata(&path)?;
        if about.is_dir() {
            return Err(io::Error::other("that is a folder: zip it first"));
        }
        // Opening a pipe would wait for ever, and the files in /proc claim to be empty.
        if !about.is_file() || (File::open(&path)?.read(&mut [0])? > 0 && about.len() == 0) {
            return Err(io::Error::other(
                "that is not a regular file: copy it first",
            ));
        }
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        Ok(Attachment::new(&name, as_text(&path)?, about.len()))
    };
    inspect().map_err(|error| match error.kind() {
        io::ErrorKind::NotFound if clipboard::is_behind_ssh() => {
            format!("there is no file {typed} on the machine that ssh leads to: copy it there")
        }
        io::ErrorKind::NotFound => format!("there is no file {typed}"),
        io::ErrorKind::PermissionDenied => format!("you may not read {typed}"),
        _ => format!("{typed}: {error}"),
    })
}

fn as_text(path: &Path) -> io::Result<String> {
    let text = path.to_str().map(str::to_owned);
    text.ok_or_else(|| io::Error::other("the path is not UTF-8"))
}

fn expand_home(typed: &str) -> PathBuf {
    match typed.strip_prefix("~/").zip(std::env::home_dir()) {
        Some((below, home)) => home.join(below),
        None => PathBuf::from(typed),
    }
}

/// Returns the paths that begin with `typed`, in order. Hidden files need their dot.
pub(super) fn complete(typed: &str) -> Vec<String> {
    let (folder, begun) = typed.split_at(typed.rfind('/').map_or(0, |slash| slash + 1));
    let entries = fs::read_dir(Path::new(".").join(expand_home(folder)));
    let entries = entries.into_iter().flatten().flatten().take(ENTRIES_MAX);
    let begun = begun.to_lowercase();
    let paths = entries.filter_map(|entry| {
        let name = entry.file_name().into_string().ok()?;
        let is_hidden = name.starts_with('.') && begun.is_empty();
        (name.to_lowercase().starts_with(&begun) && !is_hidden).then(|| {
            let slash = if entry.path().is_dir() { "/" } else { "" };
            format!("{folder}{name}{slash}")
        })
    });
    let mut paths: Vec<String> = paths.collect();
    paths.sort_unstable();
    paths
}

/// Creates a file in the download folder that disappears unless it is finished.
pub(super) fn begin_download() -> Result<NamedTempFile, String> {
    let folders = UserDirs::new().ok_or("there is no home folder to save it in")?;
    let usual = folders.home_dir().join("Downloads");
    let folder = folders.download_dir().unwrap_or(&usual);
    let mut builder = tempfile::Builder::new();
    builder.permissions(Permissions::from_mode(0o666));
    let draft = fs::create_dir_all(folder).and_then(|()| builder.tempfile_in(folder));
    draft.map_err(|error| format!("{}: {error}", folder.display()))
}

/// Gives a download its name, with a number if that is taken. Returns its path.
pub(super) fn finish_download(mut draft: NamedTempFile, name: &str) -> io::Result<String> {
    // The download folder may be the home folder, where shells run files such as `.profile`.
    let name = match name.strip_prefix('.') {
        Some(rest) => format!("_{rest}"),
        None => name.to_owned(),
    };
    let dot = name.find(".tar.").or(name.rfind('.'));
    let (stem, ending) = name.split_at(dot.unwrap_or(name.len()));
    for number in 1..=NUMBER_MAX {
        let path = draft.path().with_file_name(match number {
            1 => name.clone(),
            _ => {
                let end = format!(" ({number}){}", start_of(ending, NAME_BYTES_MAX / 2));
                format!("{}{end}", start_of(stem, NAME_BYTES_MAX - end.len()))
            }
        });
        match draft.persist_noclobber(&path) {
            Ok(_) => return Ok(path.display().to_string()),
            Err(taken) if taken.error.kind() == io::ErrorKind::AlreadyExists => draft = taken.file,
            Err(failed) => return Err(failed.error),
        }
    }
    Err(io::ErrorKind::AlreadyExists.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_download_replaces_no_file_and_is_never_hidden() {
        let folder = tempfile::tempdir().unwrap();
        let long = "a".repeat(251) + ".pdf";
        let shortened = "a".repeat(247) + " (2).pdf";
        for (name, saved) in [
            (&*long, &*long),
            (&long, &shortened),
            ("a.tar.gz", "a.tar.gz"),
            ("a.tar.gz", "a (2).tar.gz"),
            ("a.tar.gz", "a (3).tar.gz"),
            (".profile", "_profile"),
            (".profile", "_profile (2)"),
        ] {
            let draft = NamedTempFile::new_in(folder.path()).unwrap();
            let path = finish_download(draft, name).unwrap();
            assert_eq!(Path::new(&path), folder.path().join(saved));
        }
    }

    #[test]
    fn paths_are_completed_and_only_ordinary_files_are_attached() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| format!("{}/{name}", folder.path().display());
        fs::create_dir(path("plans")).unwrap();
        for name in ["Plan b.png", ".secret", "other"] {
            fs::write(path(name), "").unwrap();
        }
        assert_eq!(complete(&path("pl")), [path("Plan b.png"), path("plans/")]);
        assert_eq!(complete(&path("")).len(), 3);
        assert_eq!(complete(&path(".")), [path(".secret")]);
        assert_eq!(describe(&path("Plan b.png")).unwrap().name, "Plan b.png");
        for (typed, why) in [
            (path("plans"), "a folder"),
            (path("none"), "there is no file"),
            ("/dev/null".to_owned(), "not a regular file"),
        ] {
            assert!(describe(&typed).unwrap_err().contains(why), "{typed}");
        }
    }
}
