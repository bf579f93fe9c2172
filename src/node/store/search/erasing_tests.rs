//! Tests that no word of a deleted, replaced or expired text stays in the files of the search index, whatever state its
//! merges are in. The tests run the index without its thread, so a seed always leads to the same states.

use std::collections::HashSet;
use std::fs;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::{Body, MessageId, Nonce, RoomKey, RoomName, Text, Ts, Uid, UserName};
use tempfile::TempDir;

use super::index_file::INDEX_FILE;
use super::indexer::{Index, Step};
use crate::store::disk::data_folder::LOG_FILE;
use crate::store::tables::schema;
use crate::store::{Commits, ManualClock, NewEvent, Reader, Store};

/// The searched end of a word has this many bytes. FTS5 leaves out the beginning that a word shares with the one before.
const END_BYTES: usize = 8;

struct Written {
    id: MessageId,
    ts: Ts,
    words: [String; 2],
}

struct Chat {
    store: Store,
    commits: Commits,
    clock: Arc<ManualClock>,
    log: Reader,
    index: Index,
    dir: TempDir,
    seed: u64,
    drawn: u64,
    /// The oldest first.
    messages: Vec<Written>,
    obsolete: Vec<String>,
}

impl Chat {
    /// `page_bytes` is the size of FTS5's pages. With small ones, a few messages lead to the merges of a large index.
    fn start(seed: u64, page_bytes: u32) -> Chat {
        let dir = tempfile::tempdir().unwrap();
        let clock = Arc::new(ManualClock::at(Ts(1_763_800_000_000_000)));
        let (store, commits) =
            Store::open(dir.path(), &dir.path().join("marks"), "n1", clock.clone()).unwrap();
        let log = Reader::new(schema::open_reader(&dir.path().join(LOG_FILE)).unwrap());
        let mut index = Index::open(&dir.path().join(INDEX_FILE), &log).unwrap();
        let set = format!("INSERT INTO docs (docs, rank) VALUES ('pgsz', {page_bytes})");
        index
            .file
            .write(|conn| Ok(conn.execute_batch(&set)?))
            .unwrap();
        Chat {
            store,
            commits,
            clock,
            log,
            index,
            dir,
            seed,
            drawn: 0,
            messages: Vec::new(),
            obsolete: Vec::new(),
        }
    }

    fn random_word(&mut self) -> String {
        self.drawn += 1;
        let hash = blake3::hash(format!("{} {}", self.seed, self.drawn).as_bytes());
        hash.as_bytes()[..14]
            .iter()
            .map(|byte| char::from(b'a' + byte % 26))
            .collect()
    }

    fn below(&mut self, bound: usize) -> usize {
        let word = self.random_word();
        word.bytes()
            .take(6)
            .fold(0, |sum, byte| sum * 26 + usize::from(byte))
            % bound
    }

    /// Returns two new words, and a text with them.
    fn new_text(&mut self, is_foreign: bool) -> ([String; 2], Text) {
        let stem = self.random_word();
        let other = self.random_word();
        // A word that differs from the one before it only in its last letter becomes a whole key of a page.
        let mut text = format!("we all say {stem}a {stem}b {other}");
        if is_foreign {
            // Gothic sorts after the tags, so a merge copies the segments without it to their end before it is done.
            for _ in 0..8 {
                let gothic = |byte: u8| char::from_u32(0x10330 + u32::from(byte % 16)).unwrap();
                text.push(' ');
                text.extend(self.random_word().bytes().take(3).map(gothic));
            }
        }
        ([format!("{stem}b"), other], Text::parse(&text).unwrap())
    }

    async fn submit(&mut self, bodies: Vec<Body>) -> Vec<(MessageId, Ts)> {
        // The first message of each second has its row id in another range than the others.
        self.clock.advance(Duration::from_secs(1));
        let mut events = Vec::new();
        for body in bodies {
            events.push(NewEvent {
                room: RoomKey::Room(RoomName::parse("lobby").unwrap()),
                uid: Uid::parse("aaaa2222").unwrap(),
                name: UserName::parse("alice").unwrap(),
                nonce: Nonce::parse(&self.random_word()).unwrap(),
                body,
                after: None,
            });
        }
        let receipts = self.store.submit_all(events).await.unwrap();
        while self.commits.try_next().is_some() {}
        let receipts = receipts.into_iter().map(Result::unwrap);
        receipts
            .map(|receipt| (receipt.id, receipt.place.ts))
            .collect()
    }

    async fn write(&mut self, count: usize) {
        let is_foreign = self.below(3) == 0;
        let (words, texts): (Vec<_>, Vec<_>) =
            (0..count).map(|_| self.new_text(is_foreign)).unzip();
        let bodies = texts.into_iter().map(|text| Body::Message {
            text,
            reply_to: None,
        });
        let written = self.submit(bodies.collect()).await.into_iter().zip(words);
        self.messages
            .extend(written.map(|((id, ts), words)| Written { id, ts, words }));
        self.index_all();
    }

    async fn edit(&mut self, at: usize) {
        let (words, text) = self.new_text(false);
        let id = self.messages[at].id.clone();
        self.obsolete
            .extend(std::mem::replace(&mut self.messages[at].words, words));
        self.submit(vec![Body::Edit { id, text }]).await;
    }

    async fn delete(&mut self, at: usize) {
        let Written { id, words, .. } = self.messages.remove(at);
        self.obsolete.extend(words);
        self.submit(vec![Body::Delete { id }]).await;
    }

    async fn expire(&mut self, count: usize) {
        while self
            .store
            .expire(None, self.messages[count].ts)
            .await
            .unwrap()
            .more
        {}
        self.obsolete.extend(
            self.messages
                .drain(..count)
                .flat_map(|message| message.words),
        );
    }

    fn index_all(&mut self) {
        while self.index.index_next(&self.log).unwrap() == Step::Behind {}
        self.index.merge_next().unwrap();
    }

    fn index_and_wipe(&mut self) {
        self.index_all();
        while self.index.file.needs_wipe().unwrap() {
            self.index.file.wipe().unwrap();
        }
    }

    fn obsolete_words_on_disk(&self) -> Vec<String> {
        let end = |word: &String| word.as_bytes()[word.len() - END_BYTES..].to_vec();
        let ends: HashSet<Vec<u8>> = self.obsolete.iter().map(end).collect();
        let read = |end| fs::read(self.dir.path().join(format!("{INDEX_FILE}{end}"))).unwrap();
        let bytes = ["", "-wal"].map(read).concat();
        let runs = bytes.split(|byte| !byte.is_ascii_lowercase());
        let found = runs
            .flat_map(|run| run.windows(END_BYTES))
            .filter(|end| ends.contains(*end));
        found
            .map(|end| String::from_utf8_lossy(end).into_owned())
            .collect()
    }

    fn count_matches(&self, word: &str) -> u32 {
        let select = "SELECT count(*) FROM docs WHERE docs MATCH ?1";
        let mut select = self.index.file.conn.prepare_cached(select).unwrap();
        select.query_row([word], |row| row.get(0)).unwrap()
    }

    fn check_integrity(&self) {
        let check = "PRAGMA integrity_check";
        let found = self
            .index
            .file
            .conn
            .query_row(check, [], |row| row.get::<_, String>(0));
        assert_eq!(found.unwrap(), "ok", "seed {}", self.seed);
    }
}

#[tokio::test]
async fn no_obsolete_word_stays_in_the_files_and_all_others_are_found() {
    let seeds = std::env::var("CHAT_INDEX_SEEDS").map_or(3, |seeds| seeds.parse().unwrap());
    for seed in 0..seeds {
        let mut chat = Chat::start(seed, [64, 200, 4050][seed as usize % 3]);
        for round in 0..40 {
            let count = 15 + chat.below(30);
            chat.write(count).await;
            for _ in 0..4 {
                let among_newest = chat.below(chat.messages.len().min(100));
                let at = chat.messages.len() - 1 - among_newest;
                match chat.below(8) {
                    0 => chat.expire(2).await,
                    1..4 => chat.edit(at).await,
                    _ => chat.delete(at).await,
                }
            }
            chat.index_and_wipe();
            assert_eq!(
                chat.obsolete_words_on_disk(),
                [""; 0],
                "seed {seed}, round {round}"
            );
        }
        chat.check_integrity();
        assert_eq!(
            chat.count_matches("say") as usize,
            chat.messages.len(),
            "seed {seed}"
        );
        for word in chat.messages.iter().flat_map(|message| &message.words) {
            assert_eq!(chat.count_matches(word), 1, "seed {seed}: {word}");
        }
    }
}

#[tokio::test]
async fn an_edit_changes_about_as_many_rows_in_ten_times_the_history() {
    let mut changed = Vec::new();
    for count in [300, 3_000] {
        let mut chat = Chat::start(1, 4050);
        chat.write(count).await;
        chat.edit(100).await;
        let before = chat.index.file.conn.total_changes();
        chat.index_and_wipe();
        changed.push(chat.index.file.conn.total_changes() - before);
        assert_eq!(chat.obsolete_words_on_disk(), [""; 0]);
    }
    assert!(changed[1] < 2 * changed[0], "{changed:?}");
}

#[tokio::test]
async fn a_wipe_that_a_restart_has_prevented_follows_it() {
    let mut chat = Chat::start(1, 4050);
    chat.write(50).await;
    chat.delete(7).await;
    chat.index_all();
    assert_ne!(chat.obsolete_words_on_disk(), [""; 0]);
    chat.index = Index::open(&chat.dir.path().join(INDEX_FILE), &chat.log).unwrap();
    chat.index_and_wipe();
    assert_eq!(chat.obsolete_words_on_disk(), [""; 0]);
}
