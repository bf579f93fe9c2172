//! The files in which the terminal client keeps its rooms, drafts and settings between starts.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};

use chat_common::private_file::{self, OnDisk};
use chat_common::text_file;
use chat_protocol::{FIRST_ROOM, Refusal, RoomRef, UserName};
use chat_tui::{Confinement, Ground, ImageSetting, Keymap, Quiet};

/// Returns a configuration with the files of `user` below the folder `state`. It has the default settings, and no nodes
/// and no tokens. `named` are the rooms of `--room`.
pub(crate) fn load(
    state: &Path,
    user: &str,
    name: UserName,
    named: &[RoomRef],
) -> chat_tui::Config {
    let file = |kind: &str| state.join(kind).join(user);
    let rooms_file = file("rooms");
    let shown_file = file("shown");
    let quiet_file = file("quiet");
    // With `--room`, the client opens only the named rooms, but the other saved rooms must stay in `rooms_file`. So
    // they are taken out of `before`: saving removes each room from the file that is in `before` but not open.
    let mut before = read_rooms(&rooms_file);
    before.retain(|room| named.is_empty() || named.contains(room));
    let muted = read_rooms(&file("muted"));
    let ignored = read_lines(&file("ignored"), UserName::parse);
    chat_tui::Config {
        nodes: Vec::new(),
        seek: None,
        name,
        token: None,
        admin: BTreeMap::new(),
        rooms: rooms_to_open(named, &rooms_file),
        shown: last_shown_room(&shown_file).filter(|_| named.is_empty()),
        keep_shown: Box::new(move |room| {
            private_file::replace_with_sync(&shown_file, &format!("{room}\n"), OnDisk::Later)
        }),
        kept: chat_tui::KeptFiles {
            unsent: file("unsent"),
            drafts: file("drafts"),
        },
        keep_session: Box::new(|_| Ok(())),
        keep_rooms: Box::new(list_saver(rooms_file, before, RoomRef::parse)),
        quiet: text_file::read(&quiet_file)
            .ok()
            .and_then(|hours| Quiet::parse(&hours)),
        keep_quiet: Box::new(move |hours| {
            let line = hours.map(|hours| format!("{hours}\n")).unwrap_or_default();
            private_file::replace(&quiet_file, &line)
        }),
        muted: muted.iter().map(ToString::to_string).collect(),
        keep_muted: Box::new(list_saver(file("muted"), muted, RoomRef::parse)),
        ignored: ignored.clone(),
        keep_ignored: Box::new(list_saver(file("ignored"), ignored, UserName::parse)),
        words: Vec::new(),
        plain: false,
        hides_joins: false,
        colour: std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty()),
        ground: Ground::default(),
        emoji: None,
        mouse: true,
        monitor: false,
        keys: Keymap::default(),
        // With `--room`, the client opens only the named rooms, and not those that the user has joined on other devices.
        opens_own_rooms: named.is_empty(),
        ticket: None,
        joins_rooms: !named.is_empty(),
        message: None,
        images: ImageSetting::default(),
        confinement: Confinement::None,
        keep_chat: None,
        account_files: None,
        keyring: None,
        expects_own_chat: false,
        chat_command: None,
    }
}

fn last_shown_room(path: &Path) -> Option<RoomRef> {
    let text = text_file::read(path).ok()?;
    RoomRef::parse(text.trim()).ok()
}

/// Returns the rooms of `--room`, or else those that were open when the client last ran.
fn rooms_to_open(named: &[RoomRef], last: &Path) -> Vec<RoomRef> {
    if !named.is_empty() {
        return named.to_vec();
    }
    let rooms = read_rooms(last);
    if rooms.is_empty() {
        return RoomRef::parse(FIRST_ROOM).into_iter().collect();
    }
    rooms
}

fn read_rooms(path: &Path) -> Vec<RoomRef> {
    read_lines(path, RoomRef::parse)
}

/// Returns the items of a file with one item per line, without those that cannot be parsed.
fn read_lines<T>(path: &Path, parse: Parse<T>) -> Vec<T> {
    let text = text_file::read(path).unwrap_or_default();
    text.lines().map(parse).filter_map(Result::ok).collect()
}

type Parse<T> = fn(&str) -> Result<T, Refusal>;

/// Returns a function that saves a list in `file`. Another client of the same user may change this file too, so the
/// function writes only this client's changes. `before` is the list as it was loaded.
fn list_saver<T: Clone + PartialEq + Display>(
    file: PathBuf,
    mut before: Vec<T>,
    parse: Parse<T>,
) -> impl FnMut(&[T]) -> io::Result<()> {
    move |now| {
        let all = merge_changes(read_lines(&file, parse), &before, now);
        let lines: String = all.iter().map(|item| format!("{item}\n")).collect();
        private_file::replace(&file, &lines)?;
        before = now.to_vec();
        Ok(())
    }
}

/// Does a three-way merge: applies the difference between `before` and `now` to `there`, the list on disk. This keeps
/// the changes that another client of the same user has made to that list.
fn merge_changes<T: Clone + PartialEq>(there: Vec<T>, before: &[T], now: &[T]) -> Vec<T> {
    let mut all = there;
    all.retain(|item| !before.contains(item) || now.contains(item));
    for item in now {
        if !before.contains(item) && !all.contains(item) {
            all.push(item.clone());
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn room_changes_by_two_clients_of_one_user_are_merged() {
        let rooms = |line: &str| -> Vec<RoomRef> {
            let rooms = line.split_whitespace().map(RoomRef::parse);
            rooms.map(Result::unwrap).collect()
        };
        let changed = |there, before, now| merge_changes(rooms(there), &rooms(before), &rooms(now));
        // Another client has removed dev from the saved rooms, and this client has added qa.
        let there = changed("lobby ops", "lobby ops dev", "lobby ops dev qa");
        assert_eq!(there, rooms("lobby ops qa"));
        assert_eq!(
            changed("lobby ops qa", "lobby ops dev", "ops dev"),
            rooms("ops qa")
        );
        // At the first start, the saved list is still empty.
        assert_eq!(changed("", "", "lobby ops"), rooms("lobby ops"));
    }

    #[test]
    fn a_change_that_could_not_be_saved_is_saved_with_the_next_one() {
        let folder = tempfile::tempdir().unwrap();
        let state = folder.path().join("state");
        let file = folder.path().join("state/rooms");
        let rooms = ["ops", "dev"].map(|room| RoomRef::parse(room).unwrap());
        let mut save = list_saver(file.clone(), Vec::new(), RoomRef::parse);
        std::fs::write(&state, "a file in the place of the folder").unwrap();
        assert!(save(&rooms[..1]).is_err());
        std::fs::remove_file(&state).unwrap();
        save(&rooms).unwrap();
        assert_eq!(read_rooms(&file), rooms);
    }
}
