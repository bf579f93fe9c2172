//! Files in which the client saves drafts and unsent messages (the items) for the next start. Each
//! line is an item as a JSON object. Only the owner can read the files.
//!
//! Several clients of one user may share a file: each adds and removes only its own items. Lines that cannot be parsed
//! are moved to a separate file, so that they are not lost.

use std::collections::HashSet;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::marker::PhantomData;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use chat_common::private_file::{self, OnDisk};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Maximum number of lines of a file. A longer file cannot have been written by this client.
pub const LINES_MAX: usize = 10_000;

/// Maximum number of bytes of a file: more than `LINES_MAX` lines of the longest texts need.
const BYTES_MAX: u64 = 256 * 1024 * 1024;

/// An item that the client can save in a file, such as a draft.
pub trait SavedItem: Serialize + DeserializeOwned {
    /// Returns the unique key of the item.
    fn key(&self) -> &str;

    /// Returns whether the item is valid. An invalid item means that the file was edited by hand or is corrupt.
    fn is_valid(&self) -> bool;
}

/// A file of saved items, such as drafts.
#[derive(Debug)]
pub struct SavedItems<T> {
    path: PathBuf,
    /// The keys of this client's items in the file. The client changes and removes only these items.
    own: HashSet<String>,
    /// The keys of the items that were in the file at startup. If another running client has removed one of them since,
    /// this client does not write it again.
    found_at_start: HashSet<String>,
    item_type: PhantomData<T>,
}

impl<T: SavedItem> SavedItems<T> {
    /// Loads the saved items. From then on, this client may change and remove these items in the file. Also returns a
    /// warning for the user, if there is one.
    pub fn open(path: &Path) -> (SavedItems<T>, Vec<T>, Option<String>) {
        let mut kept = SavedItems {
            path: path.to_owned(),
            own: HashSet::new(),
            found_at_start: HashSet::new(),
            item_type: PhantomData,
        };
        // If the folder is missing, so is the file. Then no other client can be using it, and no lock is necessary.
        let lock = path.parent().filter(|folder| folder.is_dir());
        let lock = lock.and_then(|_| Lock::acquire(path).ok());
        if lock.is_some() {
            private_file::remove_temp_files(path);
        }
        let (items, word) = match read::<T>(path) {
            Ok((items, wrong)) if wrong.is_empty() => (items, None),
            Ok((items, wrong)) => {
                let count = wrong.len();
                let word = match kept.quarantine(&items, &wrong) {
                    Ok(aside) => format!("{} of it in {}", line_count(count), aside.display()),
                    Err(error) => format!("{} of it, which stay there: {error}", line_count(count)),
                };
                (
                    items,
                    Some(format!("some saved state cannot be read: {word}")),
                )
            }
            Err(error) => {
                let word = format!("{} cannot be read: {error}", path.display());
                (Vec::new(), Some(word))
            }
        };
        drop(lock);
        kept.own = items.iter().map(|item| item.key().to_owned()).collect();
        kept.found_at_start.clone_from(&kept.own);
        (kept, items, word)
    }

    /// Replaces this client's items in the file. Does not write back an item that was loaded at the start and that
    /// another client has removed from the file since.
    ///
    /// # Errors
    /// If the folder cannot be created, or the file cannot be read or written.
    pub fn save_shared(&mut self, mut items: Vec<T>, on_disk: OnDisk) -> io::Result<()> {
        let is_kept = items.iter().all(|item| self.contains(item));
        if items.is_empty() && self.own.is_empty()
            || on_disk == OnDisk::Later && is_kept && items.len() == self.own.len()
        {
            return Ok(());
        }
        let lock = Lock::acquire(&self.path)?;
        let (there, _) = read::<T>(&self.path)?;
        let there: HashSet<&str> = there.iter().map(T::key).collect();
        items
            .retain(|item| there.contains(item.key()) || !self.found_at_start.contains(item.key()));
        self.write(&items, on_disk, &lock)
    }

    /// Replaces the items that this client has saved in the file, and flushes the file to the disk.
    ///
    /// # Errors
    /// If the folder cannot be created, or the file cannot be read or written.
    pub fn save(&mut self, items: &[T]) -> io::Result<()> {
        if items.is_empty() && self.own.is_empty() {
            return Ok(());
        }
        let lock = Lock::acquire(&self.path)?;
        self.write(items, OnDisk::Now, &lock)
    }

    /// Returns whether this client has saved an item with this key, perhaps with other content.
    pub fn contains(&self, item: &T) -> bool {
        self.own.contains(item.key())
    }

    fn write(&mut self, items: &[T], on_disk: OnDisk, _: &Lock) -> io::Result<()> {
        let mut content = String::new();
        let mut own: HashSet<&str> = items.iter().map(T::key).collect();
        own.extend(self.own.iter().map(String::as_str));
        let of_others = |line: &&str| {
            let item = parse::<T>(line);
            item.is_none_or(|item| !own.contains(item.key()))
        };
        let before = text(&self.path)?;
        for line in before.lines().filter(of_others) {
            content.push_str(line);
            content.push('\n');
        }
        for item in items {
            content.push_str(&serde_json::to_string(item)?);
            content.push('\n');
        }
        if content.lines().count() > LINES_MAX {
            let word = format!("more than {} would wait there", line_count(LINES_MAX));
            return Err(io::Error::other(word));
        }
        replace_file(&self.path, &content, on_disk)?;
        self.own = items.iter().map(|item| item.key().to_owned()).collect();
        Ok(())
    }

    /// Moves the unreadable lines to a file beside this one and returns its path.
    fn quarantine(&self, items: &[T], wrong: &[String]) -> io::Result<PathBuf> {
        let aside = sibling_path(&self.path, "unreadable");
        let mut options = OpenOptions::new();
        let mut file = options.append(true).create(true).mode(0o600).open(&aside)?;
        file.write_all((wrong.join("\n") + "\n").as_bytes())?;
        let good: Result<Vec<String>, _> = items.iter().map(serde_json::to_string).collect();
        let good: String = good?.iter().map(|line| format!("{line}\n")).collect();
        replace_file(&self.path, &good, OnDisk::Now)?;
        Ok(aside)
    }
}

/// Returns the items in the file and the invalid lines. A missing file counts as empty.
fn read<T: SavedItem>(path: &Path) -> io::Result<(Vec<T>, Vec<String>)> {
    let mut items = Vec::new();
    let mut wrong = Vec::new();
    for line in text(path)?.lines() {
        match parse(line) {
            Some(item) if items.len() < LINES_MAX => items.push(item),
            Some(_) | None => wrong.push(line.to_owned()),
        }
    }
    Ok((items, wrong))
}

fn parse<T: SavedItem>(line: &str) -> Option<T> {
    let item: T = serde_json::from_str(line).ok()?;
    item.is_valid().then_some(item)
}

fn text(path: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    let read = match File::open(path) {
        Ok(file) => file.take(BYTES_MAX).read_to_end(&mut bytes)?,
        Err(error) if error.kind() == io::ErrorKind::NotFound => 0,
        Err(error) => return Err(error),
    };
    if read as u64 == BYTES_MAX {
        return Err(io::Error::other(
            "it is too large to be a file of this program",
        ));
    }
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Replaces the file atomically, or removes it if the content is empty.
fn replace_file(path: &Path, content: &str, on_disk: OnDisk) -> io::Result<()> {
    if !content.is_empty() {
        return private_file::replace_with_sync(path, content, on_disk);
    }
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        Ok(()) | Err(_) => Ok(()),
    }
}

/// Returns the path of a related file, `NAME~kind`. It cannot clash with an item file, whose name never contains `~`.
pub(super) fn sibling_path(path: &Path, kind: &str) -> PathBuf {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    path.with_file_name(format!("{name}~{kind}"))
}

fn line_count(count: usize) -> String {
    match count {
        1 => "1 line".to_owned(),
        count => format!("{count} lines"),
    }
}

/// An exclusive lock that keeps other clients from using the file until the lock is dropped. On a system without file
/// locks, the lock does nothing.
pub(super) struct Lock {
    _folder: Option<File>,
}

impl Lock {
    /// Locks the folder of the file, and creates the folder if necessary.
    pub(super) fn acquire(path: &Path) -> io::Result<Lock> {
        let folder = path.parent().unwrap_or(path);
        private_file::create_private_dir(folder)?;
        let folder = File::open(folder).ok();
        Ok(Lock {
            _folder: folder.filter(|folder| folder.lock().is_ok()),
        })
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use serde::Deserialize;

    use super::*;

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Thing {
        key: String,
        text: String,
    }

    impl SavedItem for Thing {
        fn key(&self) -> &str {
            &self.key
        }

        fn is_valid(&self) -> bool {
            self.text != "never"
        }
    }

    fn thing(key: &str) -> Thing {
        let text = format!("text {key}");
        let key = key.to_owned();
        Thing { key, text }
    }

    fn open(path: &Path) -> (SavedItems<Thing>, Vec<String>) {
        let (kept, things, word) = SavedItems::<Thing>::open(path);
        assert_eq!(word, None);
        (kept, things.into_iter().map(|thing| thing.key).collect())
    }

    #[test]
    fn saved_items_come_back_and_saving_none_removes_the_file() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("state/kept/a.name");
        let (mut kept, things) = open(&path);
        assert!(things.is_empty() && !path.exists());
        kept.save(&[]).unwrap();
        assert!(!path.exists());
        kept.save(&[thing("1"), thing("2")]).unwrap();
        assert_eq!(open(&path).1, ["1", "2"]);
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        assert_eq!((mode(&path), mode(path.parent().unwrap())), (0o600, 0o700));
        kept.save(&[]).unwrap();
        let left = fs::read_dir(path.parent().unwrap()).unwrap().count();
        assert_eq!(left, 0);
    }

    #[test]
    fn two_clients_with_one_file_keep_each_others_saved_items() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("kept");
        let (mut one, _) = open(&path);
        let (mut other, _) = open(&path);
        one.save(&[thing("a"), thing("b")]).unwrap();
        other.save(&[thing("c")]).unwrap();
        one.save(&[thing("b")]).unwrap();
        assert_eq!(open(&path).1, ["c", "b"]);
        one.save(&[]).unwrap();
        assert_eq!(open(&path).1, ["c"]);
        let (mut third, _) = open(&path);
        third.save(&[]).unwrap();
        other.save(&[thing("c"), thing("d")]).unwrap();
        assert_eq!(open(&path).1, ["c", "d"], "it is still on its way there");
    }

    #[test]
    fn an_item_removed_by_one_client_is_not_saved_again_by_another() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("kept");
        let (mut one, _) = open(&path);
        one.save_shared(vec![thing("a")], OnDisk::Later).unwrap();
        let (mut other, found) = open(&path);
        assert_eq!(found, ["a"]);
        // The client that wrote `a` has sent it, and so removes it from the file. The other client still has `a`, but
        // must not save it again.
        one.save_shared(Vec::new(), OnDisk::Later).unwrap();
        for more in ["b", "c"] {
            let all = vec![thing("a"), thing(more)];
            other.save_shared(all, OnDisk::Later).unwrap();
            assert_eq!(open(&path).1, [more]);
        }
        // Another client removes `c` from the file. The client that wrote `c` still holds it in memory, and writes `c`
        // back at the next save.
        let (mut third, _) = open(&path);
        third.save_shared(Vec::new(), OnDisk::Later).unwrap();
        other.save_shared(vec![thing("c")], OnDisk::Now).unwrap();
        assert_eq!(open(&path).1, ["c"]);
    }

    #[test]
    fn saving_too_many_items_fails_and_keeps_the_earlier_ones() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("kept");
        let (mut kept, _) = open(&path);
        kept.save(&[thing("a")]).unwrap();
        let many: Vec<Thing> = (0..=LINES_MAX).map(|n| thing(&n.to_string())).collect();
        let error = kept.save(&many).unwrap_err().to_string();
        assert!(error.contains("10000 lines"), "{error}");
        assert_eq!(open(&path).1, ["a"]);
    }

    #[test]
    fn a_temporary_file_of_a_killed_client_is_deleted() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("a.name");
        let left = |name: &str| fs::write(folder.path().join(name), "private").unwrap();
        left(".a.name.0123456789abcdef");
        left(".a.name.another");
        let _ = open(&path);
        let mut there: Vec<_> = fs::read_dir(folder.path()).unwrap().collect();
        let there = there.pop().unwrap().unwrap().file_name();
        assert_eq!(there, ".a.name.another");
    }

    #[test]
    fn several_clients_saving_at_once_lose_no_items() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("kept");
        let keep = |client: usize| {
            let path = path.clone();
            std::thread::spawn(move || {
                let (mut kept, _) = open_own(&path);
                for n in 0..20 {
                    kept.save(&[thing(&format!("{client}-{n}"))]).unwrap();
                }
            })
        };
        fn open_own(path: &Path) -> (SavedItems<Thing>, ()) {
            // The file also has the items of the other clients. This client must not regard them as its own: its next
            // `save` would remove them.
            let mut kept = SavedItems::<Thing>::open(path).0;
            kept.own.clear();
            (kept, ())
        }
        let clients: Vec<_> = (0..4).map(keep).collect();
        clients
            .into_iter()
            .for_each(|client| client.join().unwrap());
        let mut left = open(&path).1;
        left.sort();
        assert_eq!(left, ["0-19", "1-19", "2-19", "3-19"]);
    }

    #[test]
    fn unreadable_saved_lines_are_reported_and_moved_to_another_file() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("kept");
        let good = serde_json::to_string(&thing("1")).unwrap();
        let mut bytes =
            format!("{{broken\n{good}\n{{\"key\":\"2\",\"text\":\"never\"}}\n").into_bytes();
        bytes.extend(b"\xff\xfe\x1b[31m\n");
        fs::write(&path, bytes).unwrap();
        let (_, things, word) = SavedItems::<Thing>::open(&path);
        assert_eq!(things, [thing("1")]);
        let word = word.unwrap();
        assert!(
            word.contains("3 lines") && word.contains("kept~unreadable"),
            "{word}"
        );
        assert_eq!(open(&path).1, ["1"], "the next start has nothing to tell");
        let aside = fs::read(folder.path().join("kept~unreadable")).unwrap();
        let aside = String::from_utf8_lossy(&aside).into_owned();
        assert!(
            aside.contains("{broken") && aside.contains("never"),
            "{aside}"
        );
    }

    #[test]
    fn a_folder_in_place_of_the_file_is_reported_and_left_alone() {
        let folder = tempfile::tempdir().unwrap();
        let (mut kept, things, word) = SavedItems::<Thing>::open(folder.path());
        assert!(things.is_empty() && word.unwrap().contains("cannot be read"));
        assert!(kept.save(&[thing("1")]).is_err());
    }
}
