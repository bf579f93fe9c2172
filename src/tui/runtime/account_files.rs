//! Keeps one account's texts from the next account at this device.
//!
//! The client's files are named after the login, and the file in `account/` says which member's they are. When another
//! account signs in, the texts move to files that have the member's id in their names, until that member returns.

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use chat_client::connection::new_nonce;
use chat_common::private_file;
use chat_protocol::Uid;

use super::KeptFiles;
use super::state_files::{Lock, SavedItems, sibling_path};
use crate::model::device_settings::{DeviceSettings, FollowUpKind};
use crate::model::event::OutboxEntry;

/// The kinds of file that have texts which exist nowhere else.
const TEXTS: [&str; 3] = ["drafts", "unsent", "attachments"];
/// The kinds that name rooms and people. `former` has the token of a guest.
const TRACES: [&str; 7] = [
    "rooms", "shown", "settings", "muted", "ignored", "former", "mentions",
];
const OWNER: &str = "account";

/// This file gets a new random content at each sign-out, because a guest's files have no owner that could change.
const SIGN_OUT: &str = "sign-out";

/// The files of one login in one chat's folder.
pub struct AccountFiles(KeptFiles);

impl AccountFiles {
    pub fn new(folder: &Path, login: &str) -> AccountFiles {
        let [unsent, drafts] = ["unsent", "drafts"].map(|kind| folder.join(kind).join(login));
        AccountFiles(KeptFiles { unsent, drafts })
    }

    pub(super) fn owner(&self) -> Option<Uid> {
        Uid::parse(fs::read_to_string(self.path(OWNER)).ok()?.trim()).ok()
    }

    pub(super) fn last_sign_out(&self) -> Option<String> {
        fs::read_to_string(self.path(SIGN_OUT)).ok()
    }

    /// Makes the files this member's, or with `None` a guest's. The files of a guest, and those of version 0.5.0, have
    /// no owner and pass to the next user. Returns whether any texts were exchanged.
    pub fn hand_to(&self, member: Option<&Uid>) -> io::Result<bool> {
        let owner = self.owner();
        if owner.as_ref() == member {
            return Ok(false);
        }
        let mut has_moved = false;
        for path in TEXTS.map(|kind| self.path(kind)) {
            if let Some(owner) = &owner {
                has_moved |= move_lines(&path, &sibling_path(&path, owner.as_str()))?;
            }
            if let Some(member) = member {
                has_moved |= move_lines(&sibling_path(&path, member.as_str()), &path)?;
            }
        }
        match member {
            Some(member) => private_file::replace(&self.path(OWNER), member.as_str())?,
            None => remove(&self.path(OWNER))?,
        }
        Ok(has_moved)
    }

    /// Counts the user's unsent messages and changes.
    pub fn unsent_count(&self, user: &Uid) -> usize {
        let lines = |path: &Path| fs::read_to_string(path).map_or(0, |text| text.lines().count());
        let is_theirs = self.owner().is_none_or(|owner| owner == *user);
        lines(&sibling_path(&self.0.unsent, user.as_str()))
            + if is_theirs { lines(&self.0.unsent) } else { 0 }
    }

    /// Deletes the user's files. A running client notices that, and ends without saving.
    pub fn delete(&self, user: &Uid, keeps_unsent: bool) -> io::Result<()> {
        self.hand_to(Some(user))?;
        let texts = TEXTS
            .into_iter()
            .filter(|kind| *kind == "drafts" || !keeps_unsent);
        if !keeps_unsent {
            super::files::remove_copies(&self.0.attachments());
        }
        for path in texts.map(|kind| self.path(kind)) {
            remove(&sibling_path(&path, "unreadable"))?;
            remove(&path)?;
        }
        self.set_aside(user)?;
        private_file::replace(&self.path(SIGN_OUT), new_nonce().as_str())
    }

    /// Keeps the user's texts for their return, and deletes the lists that the next account would inherit.
    pub fn set_aside(&self, user: &Uid) -> io::Result<()> {
        self.hand_to(Some(user))?;
        self.hold_urgent_messages()?;
        TRACES
            .iter()
            .try_for_each(|kind| remove(&self.path(kind)))?;
        self.hand_to(None).map(drop)
    }

    /// The settings say which unsent messages are urgent. Without them, those would leave and page nobody.
    fn hold_urgent_messages(&self) -> io::Result<()> {
        let settings = fs::read_to_string(self.0.settings()).unwrap_or_default();
        let mut urgent = serde_json::from_str::<DeviceSettings>(&settings)
            .unwrap_or_default()
            .follow_ups;
        urgent.retain(|follow_up| follow_up.kind == FollowUpKind::Urgent);
        if urgent.is_empty() {
            return Ok(());
        }
        let (mut file, mut unsent, _) = SavedItems::<OutboxEntry>::open(&self.0.unsent);
        for own in &mut unsent {
            if urgent.iter().any(|follow_up| follow_up.nonce == own.nonce) {
                own.failed =
                    Some("you signed out: write it again with /page to page anybody".to_owned());
            }
        }
        file.save(&unsent)
    }

    /// Gives all texts in a chat's folder their owner's id, so that they can be merged with those of another folder.
    pub fn label_all(folder: &Path) -> io::Result<()> {
        for login in fs::read_dir(folder.join(OWNER))
            .into_iter()
            .flatten()
            .flatten()
        {
            AccountFiles::new(folder, &login.file_name().to_string_lossy()).hand_to(None)?;
        }
        Ok(())
    }

    fn path(&self, kind: &str) -> PathBuf {
        self.0.beside_drafts(kind)
    }
}

/// Appends one file to another, and removes it. Returns false if it is missing.
fn move_lines(from: &Path, to: &Path) -> io::Result<bool> {
    if !from.exists() {
        return Ok(false);
    }
    let _lock = Lock::acquire(from)?;
    if to.exists() {
        fs::OpenOptions::new()
            .append(true)
            .open(from)?
            .write_all(&fs::read(to)?)?;
    }
    fs::rename(from, to).map(|()| true)
}

fn remove(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unsent_messages_wait_for_their_account_while_another_signs_in_and_out() {
        let folder = tempfile::tempdir().unwrap();
        let files = AccountFiles::new(folder.path(), "login");
        let [ann, bo] = ["ann", "bob"].map(crate::test_support::uid);
        let texts = || {
            [&files.0.drafts, &files.0.unsent].map(|it| fs::read_to_string(it).unwrap_or_default())
        };
        for (user, keeps_unsent) in [(&ann, true), (&bo, false)] {
            files.hand_to(Some(user)).unwrap();
            assert_eq!(texts(), ["", ""]);
            for path in [&files.0.drafts, &files.0.unsent] {
                private_file::replace(path, &format!("by {user}\n")).unwrap();
            }
            files.delete(user, keeps_unsent).unwrap();
        }
        assert_eq!([&ann, &bo].map(|it| files.unsent_count(it)), [1, 0]);
        files.hand_to(Some(&ann)).unwrap();
        assert_eq!(texts(), ["", &format!("by {ann}\n")]);
    }

    #[test]
    fn an_urgent_message_that_outlasts_a_sign_out_is_not_sent_as_an_ordinary_one() {
        let folder = tempfile::tempdir().unwrap();
        let files = AccountFiles::new(folder.path(), "login");
        let user = crate::test_support::uid("alice");
        let mut alice = crate::test_support::TestClient::in_lobby(80, 24, Vec::new());
        alice.is_detached = true;
        alice.submit("hello");
        alice.submit("/urgent @bob help");
        let open = || SavedItems::<OutboxEntry>::open(&files.0.unsent);
        open().0.save(&alice.state.outbox.entries).unwrap();
        private_file::replace(
            &files.0.settings(),
            &serde_json::to_string(&alice.state.device).unwrap(),
        )
        .unwrap();

        files.delete(&user, true).unwrap();
        files.hand_to(Some(&user)).unwrap();
        assert_eq!(
            Vec::from_iter(open().1.iter().map(|it| it.failed.is_some())),
            [false, true]
        );
    }
}
