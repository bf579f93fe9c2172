//! Reads files, folders and ZIP files. Every error names the file, and the place in it if there is one.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::fs::{self, File};
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};

use serde::de::DeserializeOwned;
use unicode_normalization::UnicodeNormalization;
use zip::ZipArchive;

/// Maximum bytes of a line, so that a file of another kind cannot fill the memory. Mattermost writes a whole thread on
/// one line.
const LINE_BYTES_MAX: u64 = 256 * 1024 * 1024;

const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

#[derive(Debug, thiserror::Error)]
#[error("{place}: {problem}; nothing was imported")]
pub(super) struct ReadError {
    place: String,
    problem: String,
}

/// An export of several files: a ZIP file, or the folder into which it was unpacked.
pub(super) struct Bundle {
    path: PathBuf,
    content: Content,
}

/// The keys are paths within the export, in Unicode's composed form, because macOS decomposes file names.
enum Content {
    Folder(BTreeMap<String, PathBuf>),
    Zip(ZipArchive<BufReader<File>>, BTreeMap<String, usize>),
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
            place: format!("{}, line {line}", path.display()),
            problem: problem.to_string(),
        }
    }
}

impl Bundle {
    pub(super) fn open(path: &Path) -> Result<Bundle, ReadError> {
        let content = match path.is_dir() {
            true => list_folder(path)?,
            false => list_zip(open(path)?).map_err(|error| {
                let problem = format!("is not a complete ZIP file ({error}): download it again");
                ReadError::new(path, problem)
            })?,
        };
        let path = path.to_owned();
        Ok(Bundle { path, content })
    }

    /// Returns the paths of all files within the export, sorted.
    pub(super) fn names(&self) -> Vec<String> {
        match &self.content {
            Content::Folder(files) => files.keys().cloned().collect(),
            Content::Zip(_, entries) => entries.keys().cloned().collect(),
        }
    }

    /// Returns the outermost folder that has a file with this name: an empty text, or a path that ends with `/`. People
    /// often pack an export again with a folder around it.
    pub(super) fn folder_of(&self, file: &str) -> Option<String> {
        let names = self.names();
        let folders = names.iter().filter_map(|name| name.strip_suffix(file));
        folders
            .filter(|folder| folder.is_empty() || folder.ends_with('/'))
            .min_by_key(|folder| folder.len())
            .map(str::to_owned)
    }

    /// Returns the path by which errors name a file of the export.
    pub(super) fn path_of(&self, name: &str) -> PathBuf {
        self.path.join(name.trim_start_matches('/'))
    }

    /// Returns `None` if the export has no such file.
    pub(super) fn reader(&mut self, name: &str) -> Result<Option<Box<dyn Read + '_>>, ReadError> {
        let path = self.path_of(name);
        Ok(match &mut self.content {
            Content::Folder(files) => match files.get(name) {
                Some(file) => Some(Box::new(open(file)?)),
                None => None,
            },
            Content::Zip(zip, entries) => match entries.get(name).map(|at| zip.by_index(*at)) {
                Some(Ok(entry)) => Some(Box::new(entry)),
                Some(Err(error)) => return Err(ReadError::new(&path, error)),
                None => None,
            },
        })
    }

    /// Reads a JSON array. A missing file counts as an empty array.
    pub(super) fn json_array<T: DeserializeOwned>(
        &mut self,
        name: &str,
    ) -> Result<Vec<T>, ReadError> {
        let path = self.path_of(name);
        let Some(reader) = self.reader(name)? else {
            return Ok(Vec::new());
        };
        serde_json::from_reader(BufReader::new(reader)).map_err(|error| {
            ReadError::new(&path, format!("is damaged ({error}): export it again"))
        })
    }
}

pub(super) fn open(path: &Path) -> Result<File, ReadError> {
    File::open(path).map_err(|error| ReadError::new(path, error))
}

/// Returns all files in a folder and its subfolders, sorted. Links to folders are not followed, because they can form a
/// loop.
pub(super) fn files_below(folder: &Path) -> Result<Vec<PathBuf>, ReadError> {
    let (mut files, mut folders) = (Vec::new(), vec![folder.to_owned()]);
    while let Some(folder) = folders.pop() {
        let unreadable = |error| ReadError::new(&folder, error);
        for entry in fs::read_dir(&folder).map_err(unreadable)? {
            let entry = entry.map_err(unreadable)?;
            if entry.file_type().map_err(unreadable)?.is_dir() {
                folders.push(entry.path());
            } else if entry.path().is_file() {
                files.push(entry.path());
            }
        }
    }
    files.sort();
    Ok(files)
}

/// Calls `handle` with each line that is not blank, without its line end. An error of `handle` gets the line's number.
pub(super) fn for_each_line(
    reader: impl Read,
    path: &Path,
    mut handle: impl FnMut(&[u8]) -> Result<(), String>,
) -> Result<(), ReadError> {
    let (mut reader, mut buffer) = (BufReader::new(reader), Vec::new());
    for number in 1.. {
        let at_line = |problem: String| ReadError::in_line(path, number, problem);
        buffer.clear();
        let mut limited = reader.by_ref().take(LINE_BYTES_MAX);
        match limited.read_until(b'\n', &mut buffer) {
            Ok(0) => break,
            Ok(_) if limited.limit() == 0 => return Err(at_line("is too long".to_owned())),
            Ok(_) => {}
            Err(error) => return Err(at_line(format!("cannot be read ({error})"))),
        }
        let line = buffer.strip_prefix(BYTE_ORDER_MARK).unwrap_or(&buffer);
        if !line.trim_ascii().is_empty() {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            handle(line.strip_suffix(b"\r").unwrap_or(line)).map_err(at_line)?;
        }
    }
    Ok(())
}

/// Parses one line of JSON. `expected` names the format in the error.
pub(super) fn json_line<T: DeserializeOwned>(line: &[u8], expected: &str) -> Result<T, String> {
    serde_json::from_slice(line).map_err(|error| {
        // The parser sees a single line, so its line number would mislead.
        let detail = error
            .to_string()
            .replace(" at line 1 column ", " at column ");
        format!("is damaged, or not from {expected} ({detail})")
    })
}

fn list_folder(folder: &Path) -> Result<Content, ReadError> {
    let named = |file: PathBuf| {
        let inner = file.strip_prefix(folder).unwrap_or(&file);
        let name: String = inner.to_string_lossy().nfc().collect();
        (name, file)
    };
    let files = files_below(folder)?.into_iter().map(named);
    Ok(Content::Folder(files.collect()))
}

fn list_zip(file: File) -> zip::result::ZipResult<Content> {
    let mut zip = ZipArchive::new(BufReader::new(file))?;
    let mut entries = BTreeMap::new();
    for at in 0..zip.len() {
        let entry = zip.by_index_raw(at)?;
        // Some programs write names in UTF-8 without setting the flag that says so.
        let name = str::from_utf8(entry.name_raw()).unwrap_or(entry.name());
        entries.insert(name.nfc().collect::<String>(), at);
    }
    Ok(Content::Zip(zip, entries))
}
