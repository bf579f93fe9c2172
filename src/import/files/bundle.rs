//! Lists and opens the files of a folder, a ZIP file or a tar file. Any other file is a bundle of one file.

use std::fs::{self, File};
use std::io::{self, BufReader, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use encoding_rs::WINDOWS_1252;
use unicode_normalization::UnicodeNormalization;
use zip::ZipArchive;

use super::text::TextFile;
use super::wrapping::{Unwrapped, Wrapping};
use super::{ReadError, temporary_file_problem, unreadable};

/// Maximum archives within each other. An archive can contain itself.
const NESTING_MAX: usize = 3;

const ARCHIVE_ENDINGS: [&str; 4] = [".zip", ".tar", ".tar.gz", ".tgz"];

/// The files that macOS, Windows and Git put beside people's files.
const SYSTEM_NAMES: [&str; 5] = ["__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini", ".git"];

/// The folder in which slackdump and Mattermost's tools keep the files of Slack, as `ID/NAME`.
const SLACK_UPLOADS: &str = "__uploads";

pub(crate) struct Bundle {
    path: PathBuf,
    /// Sorted by name.
    files: Vec<BundledFile>,
    /// The files that are attached to messages.
    attached: Vec<BundledFile>,
    /// The symbolic links that are not followed, because they can form a loop or lead out of an archive.
    links: Vec<String>,
    content: Content,
}

#[derive(Clone)]
pub(crate) struct BundledFile {
    /// The path within the bundle, with `/` between its parts, and in Unicode's composed form, because macOS decomposes
    /// names. Empty if the bundle is this one file.
    pub name: String,
    /// The index in the bundle's content.
    at: usize,
}

enum Content {
    Folder(Vec<PathBuf>),
    Zip(ZipArchive<BufReader<File>>),
    /// A tar file can only be read from its beginning, so its files are copied into one temporary file.
    Pieces(File, Vec<Range<u64>>),
}

/// Calls `handle` with the bundle at `path`, and with each archive in it.
pub(crate) fn for_each_bundle(
    path: &Path,
    handle: &mut dyn FnMut(Bundle) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    let bundle = if path.is_dir() {
        Bundle::of_folder(path)?
    } else {
        Bundle::of_file(path, open_seekable(path)?)?
    };
    bundle.visit(NESTING_MAX, handle)
}

impl Bundle {
    pub(crate) fn files(&self) -> Vec<BundledFile> {
        self.files.clone()
    }

    /// Leaves out symbolic links, which could bring any file of this machine into the chat.
    pub(crate) fn attached(&self) -> Vec<BundledFile> {
        let attached = self.attached.iter().filter(|file| !self.is_link(file));
        attached.cloned().collect()
    }

    pub(crate) fn is_link(&self, file: &BundledFile) -> bool {
        self.path_on_disk(file).is_some_and(Path::is_symlink)
    }

    /// Copies a file into a temporary one. Returns `None` if it has more than `bytes_max` bytes.
    pub(crate) fn unpack(
        &mut self,
        file: &BundledFile,
        bytes_max: u64,
    ) -> Result<Option<File>, ReadError> {
        let path = self.path_of(&file.name);
        let mut content = self.bytes(file)?.take(bytes_max.saturating_add(1));
        let copy = temporary_copy(&mut content, &path)?;
        Ok((content.limit() > 0).then_some(copy))
    }

    pub(crate) fn links(&self) -> &[String] {
        &self.links
    }

    pub(crate) fn is_single_file(&self) -> bool {
        matches!(self.files.as_slice(), [file] if file.name.is_empty())
    }

    /// Returns the path by which messages name a file of the bundle.
    pub(crate) fn path_of(&self, name: &str) -> PathBuf {
        match name {
            "" => self.path.clone(),
            name => self.path.join(name),
        }
    }

    /// Returns `None` for a file in an archive.
    pub(crate) fn path_on_disk(&self, file: &BundledFile) -> Option<&Path> {
        match &self.content {
            Content::Folder(paths) => Some(&paths[file.at]),
            Content::Zip(_) | Content::Pieces(..) => self.is_single_file().then_some(&self.path),
        }
    }

    pub(crate) fn text(&mut self, file: &BundledFile) -> Result<TextFile<'_>, ReadError> {
        let path = self.path_of(&file.name);
        TextFile::new(self.bytes(file)?, path)
    }

    fn bytes(&mut self, file: &BundledFile) -> Result<Box<dyn Read + '_>, ReadError> {
        let path = self.path_of(&file.name);
        let failed = |error| ReadError::new(&path, unreadable(error));
        Ok(match &mut self.content {
            Content::Folder(paths) => Box::new(File::open(&paths[file.at]).map_err(failed)?),
            Content::Zip(zip) => Box::new(zip.by_index(file.at).map_err(|error| {
                let problem = format!("cannot be unpacked here ({error}): unpack it first");
                ReadError::new(&path, problem)
            })?),
            Content::Pieces(whole, pieces) => {
                let piece = &pieces[file.at];
                whole.seek(SeekFrom::Start(piece.start)).map_err(failed)?;
                Box::new(Read::take(&*whole, piece.end - piece.start))
            }
        })
    }

    fn visit(
        mut self,
        nesting_left: usize,
        handle: &mut dyn FnMut(Bundle) -> Result<(), ReadError>,
    ) -> Result<(), ReadError> {
        let is_archive = |file: &mut BundledFile| {
            let name = file.name.to_lowercase();
            ARCHIVE_ENDINGS.iter().any(|ending| name.ends_with(ending))
        };
        let archives: Vec<BundledFile> = self.files.extract_if(.., is_archive).collect();
        for archive in archives {
            let path = self.path_of(&archive.name);
            if nesting_left == 0 {
                let problem = "is packed into too many other archives: unpack it first";
                return Err(ReadError::new(&path, problem));
            }
            let file = match self.path_on_disk(&archive).map(Path::to_owned) {
                Some(on_disk) => open_seekable(&on_disk)?,
                None => temporary_copy(self.bytes(&archive)?, &path)?,
            };
            Bundle::of_file(&path, file)?.visit(nesting_left - 1, handle)?;
        }
        handle(self)
    }

    /// `names` has a name for each index of the content.
    fn new(path: &Path, content: Content, names: Vec<String>, links: Vec<String>) -> Bundle {
        let numbered = names.into_iter().enumerate();
        let mut files: Vec<BundledFile> = numbered
            .map(|(at, name)| BundledFile { name, at })
            .filter(|file| !file.name.ends_with('/') && !is_ignored(&file.name))
            .collect();
        // Mattermost puts attached files into `data` beside the export. They can look like exports themselves.
        let data_folder = |file: &BundledFile| {
            let folder = file.name.strip_suffix("import.jsonl")?;
            Some(format!("{folder}data/"))
        };
        let folders: Vec<String> = files.iter().filter_map(data_folder).collect();
        let is_of_slack = files.iter().any(|file| file.name.ends_with("users.json"));
        let is_attached = |file: &mut BundledFile| {
            is_in_mattermost_data(&file.name)
                || file.name.split('/').any(|part| part == SLACK_UPLOADS)
                || (is_of_slack && slack_file_id(&file.name).is_some())
                || folders.iter().any(|data| file.name.starts_with(data))
        };
        let attached = files.extract_if(.., is_attached).collect();
        files.sort_by(|one, other| one.name.split('/').cmp(other.name.split('/')));
        Bundle {
            path: path.to_owned(),
            files,
            attached,
            links,
            content,
        }
    }

    fn of_folder(root: &Path) -> Result<Bundle, ReadError> {
        let name_of = |path: &Path| {
            let inner = path.strip_prefix(root).unwrap_or(path);
            inner_name(inner.as_os_str().as_bytes())
        };
        let mut paths = Vec::new();
        let mut links = Vec::new();
        let mut folders = vec![root.to_owned()];
        while let Some(folder) = folders.pop() {
            let failed = |error| ReadError::new(&folder, error);
            for entry in fs::read_dir(&folder).map_err(failed)? {
                let entry = entry.map_err(failed)?;
                let kind = entry.file_type().map_err(failed)?;
                if kind.is_dir() {
                    folders.push(entry.path());
                } else if entry.path().is_file() {
                    paths.push(entry.path());
                } else if kind.is_symlink() {
                    links.push(name_of(&entry.path()));
                }
            }
        }
        let names = paths.iter().map(|path| name_of(path)).collect();
        Ok(Bundle::new(root, Content::Folder(paths), names, links))
    }

    fn of_file(path: &Path, file: File) -> Result<Bundle, ReadError> {
        let failed = |error| ReadError::new(path, unreadable(error));
        let unwrapped = Unwrapped::new(file.try_clone().map_err(failed)?).map_err(failed)?;
        let is_named_zip = path
            .extension()
            .is_some_and(|ending| ending.eq_ignore_ascii_case("zip"));
        match unwrapped.wrapping() {
            Some(Wrapping::Tar) => Bundle::of_tar(path, unwrapped.content),
            Some(Wrapping::Zip) if !unwrapped.was_gzip => Bundle::of_zip(path, file),
            Some(other) => Err(ReadError::new(path, other.refusal())),
            None if is_named_zip => Bundle::of_zip(path, file),
            None => {
                let whole = std::iter::once(0..u64::MAX).collect();
                let content = Content::Pieces(file, whole);
                Ok(Bundle::new(path, content, vec![String::new()], Vec::new()))
            }
        }
    }

    fn of_zip(path: &Path, file: File) -> Result<Bundle, ReadError> {
        let failed = |error| {
            let problem = format!("is not a complete ZIP file ({error}): download it again");
            ReadError::new(path, problem)
        };
        let mut zip = ZipArchive::new(BufReader::new(file)).map_err(failed)?;
        let mut names = Vec::new();
        for at in 0..zip.len() {
            let entry = zip.by_index_raw(at).map_err(failed)?;
            names.push(inner_name(entry.name().map_err(failed)?.as_bytes()));
        }
        Ok(Bundle::new(path, Content::Zip(zip), names, Vec::new()))
    }

    fn of_tar(path: &Path, content: impl Read) -> Result<Bundle, ReadError> {
        let damaged = |error: io::Error| {
            let problem = format!("is not a complete tar file ({error}): pack it again");
            ReadError::new(path, problem)
        };
        let mut copies = temporary_copy(io::empty(), path)?;
        let mut end = 0;
        let mut names = Vec::new();
        let mut pieces = Vec::<Range<u64>>::new();
        let mut links = Vec::new();
        let mut tar = tar::Archive::new(content);
        // Reads to the very end, where gzip has its checksum.
        tar.set_ignore_zeros(true);
        for entry in tar.entries().map_err(damaged)? {
            let mut entry = entry.map_err(damaged)?;
            let kind = entry.header().entry_type();
            let name = inner_name(&entry.path_bytes());
            let target = entry.link_name_bytes().map(|target| inner_name(&target));
            let same = target
                .filter(|_| kind.is_hard_link())
                .and_then(|target| names.iter().position(|name| *name == target));
            if let Some(at) = same {
                names.push(name);
                pieces.push(pieces[at].clone());
            } else if kind.is_symlink() {
                links.push(name);
            } else if (kind.is_file() || kind.is_gnu_sparse()) && !is_ignored(&name) {
                check_space(&copies, entry.size(), path)?;
                let bytes = copy(&mut entry, &mut copies, path)?;
                if bytes < entry.size() {
                    return Err(damaged(io::ErrorKind::UnexpectedEof.into()));
                }
                names.push(name);
                pieces.push(end..end + bytes);
                end += bytes;
            }
        }
        Ok(Bundle::new(
            path,
            Content::Pieces(copies, pieces),
            names,
            links,
        ))
    }
}

/// Copies a pipe into a temporary file, because some formats are read twice.
fn open_seekable(path: &Path) -> Result<File, ReadError> {
    let file = File::open(path).map_err(|error| ReadError::new(path, error))?;
    if file.metadata().is_ok_and(|metadata| metadata.is_file()) {
        Ok(file)
    } else {
        temporary_copy(file, path)
    }
}

fn temporary_copy(content: impl Read, path: &Path) -> Result<File, ReadError> {
    let failed = |error| ReadError::new(path, temporary_file_problem(error));
    let mut file = tempfile::tempfile().map_err(failed)?;
    copy(content, &mut file, path)?;
    file.rewind().map_err(failed)?;
    Ok(file)
}

/// Unlike `io::copy`, says which side has failed.
fn copy(mut from: impl Read, to: &mut File, path: &Path) -> Result<u64, ReadError> {
    let mut buffer = [0; 16 * 1024];
    let mut total = 0;
    loop {
        let read = from.read(&mut buffer);
        let bytes = read.map_err(|error| ReadError::new(path, unreadable(error)))?;
        if bytes == 0 {
            return Ok(total);
        }
        check_space(to, bytes as u64, path)?;
        to.write_all(&buffer[..bytes])
            .map_err(|error| ReadError::new(path, temporary_file_problem(error)))?;
        total += bytes as u64;
    }
}

fn check_space(file: &File, bytes: u64, path: &Path) -> Result<(), ReadError> {
    super::check_space(file, bytes)
        .map_err(|error| ReadError::new(path, temporary_file_problem(error)))
}

/// Some packers on Windows separate folders by `\`, and `tar` keeps a leading `./`.
pub(crate) fn inner_name(bytes: &[u8]) -> String {
    let name: String = match str::from_utf8(bytes) {
        Ok(name) => name.nfc().collect(),
        Err(_) => WINDOWS_1252.decode_without_bom_handling(bytes).0.into(),
    };
    let name = name.replace('\\', "/");
    let name = name.trim_start_matches("./").trim_start_matches('/');
    match name {
        // An empty name is that of a single file.
        "" => "/".to_owned(),
        name => name.to_owned(),
    }
}

/// Returns the id that Slack has given the file at this path. Besides `__uploads/ID/NAME`, slackdump writes
/// `attachments/ID-NAME`.
pub(crate) fn slack_file_id(name: &str) -> Option<&str> {
    match Vec::from_iter(name.split('/')).as_slice() {
        [.., SLACK_UPLOADS, id, _] => Some(id),
        [.., "attachments", file] => file
            .split_once('-')
            .map(|(id, _)| id)
            .filter(|id| id.starts_with('F')),
        _ => None,
    }
}

fn is_ignored(name: &str) -> bool {
    name.split('/')
        .any(|part| SYSTEM_NAMES.contains(&part) || part.starts_with("._"))
}

fn is_in_mattermost_data(name: &str) -> bool {
    let parts: Vec<&str> = name.split('/').collect();
    let is_users_folder =
        |parts: &[&str]| matches!(parts, ["data", _, "teams", _, "channels", _, "users"]);
    parts.windows(7).any(is_users_folder)
}
