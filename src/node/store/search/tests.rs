//! Tests of the search: what it finds, and how it rebuilds a broken index.

use std::fs;
use std::os::unix::fs::FileExt;
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::{
    Body, Event, MessageId, Nonce, Origin, RoomKey, RoomName, Text, Ts, Uid, UserName,
};
use tempfile::TempDir;

use super::super::{Commits, ManualClock, NewEvent, Store, StoreError, WriteReceipt};
use super::{Query, Scope, SearchHits, index_file};

const START: Ts = Ts(1_763_800_000_000_000);
const ALICE: &str = "aaaa2222";
const BOB: &str = "bbbb3333";

/// How long a test waits until the index contains all messages.
const DEADLINE: Duration = Duration::from_secs(10);

struct SearchTestStore {
    store: Store,
    commits: Commits,
    clock: Arc<ManualClock>,
    dir: TempDir,
    marks_dir: TempDir,
    sent_count: usize,
}

impl SearchTestStore {
    fn start(node: &str) -> SearchTestStore {
        let dir = tempfile::tempdir().unwrap();
        let marks_dir = tempfile::tempdir().unwrap();
        let clock = Arc::new(ManualClock::at(START));
        let (store, commits) = open(&dir, &marks_dir, node, &clock);
        SearchTestStore {
            store,
            commits,
            clock,
            dir,
            marks_dir,
            sent_count: 0,
        }
    }

    /// Closes the store, runs `meanwhile` on the folder, and opens the store again.
    async fn restart(mut self, node: &str, meanwhile: impl FnOnce(&TempDir)) -> SearchTestStore {
        self.store.close().await;
        meanwhile(&self.dir);
        (self.store, self.commits) = open(&self.dir, &self.marks_dir, node, &self.clock);
        self
    }

    async fn submit(&mut self, room: RoomKey, by: &str, body: Body) -> WriteReceipt {
        self.sent_count += 1;
        self.clock.advance(Duration::from_millis(1));
        let placed = self.store.submit(NewEvent {
            room,
            uid: uid(by),
            name: UserName::parse(if by == ALICE { "alice" } else { "bob" }).unwrap(),
            nonce: Nonce::parse(&format!("n{}", self.sent_count)).unwrap(),
            body,
            after: None,
        });
        let placed = placed.await.unwrap();
        while self.commits.try_next().is_some() {}
        placed
    }

    async fn send(&mut self, text: &str) -> MessageId {
        self.submit(room("lobby"), ALICE, message_body(text))
            .await
            .id
    }

    async fn search(&self, query: &str, scope: Scope, limit: usize) -> SearchHits {
        let query = Query::parse(query).unwrap();
        let began = Instant::now();
        loop {
            let found = self.store.search(query.clone(), scope.clone(), limit).await;
            match found {
                Ok(found) if found.is_indexed() => return found,
                found => assert!(began.elapsed() < DEADLINE, "{found:?}"),
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Returns the texts that the query finds in the lobby.
    async fn find(&self, query: &str) -> Vec<String> {
        texts(&self.search(query, lobby(), 100).await)
    }

    fn log(&self) -> Vec<Arc<Event>> {
        let events = self.store.read_blocking(|reader| {
            let mut events = Vec::new();
            for (origin, _) in reader.held()?.iter() {
                events.extend(reader.events_after(origin, 0, usize::MAX, usize::MAX)?);
            }
            Ok(events)
        });
        events.unwrap()
    }
}

fn open(dir: &TempDir, marks: &TempDir, node: &str, clock: &Arc<ManualClock>) -> (Store, Commits) {
    let opened = Store::open(dir.path(), marks.path(), node, clock.clone());
    let (mut store, commits) = opened.unwrap();
    store.start_search(dir.path()).unwrap();
    (store, commits)
}

fn room(name: &str) -> RoomKey {
    RoomKey::Room(RoomName::parse(name).unwrap())
}

fn lobby() -> Scope {
    Scope {
        rooms: vec![room("lobby")],
        directs_of: None,
    }
}

fn uid(text: &str) -> Uid {
    Uid::parse(text).unwrap()
}

fn message_body(text: &str) -> Body {
    Body::Message {
        text: Text::parse(text).unwrap(),
        reply_to: None,
    }
}

fn edit_body(id: &MessageId, text: &str) -> Body {
    let id = id.clone();
    let text = Text::parse(text).unwrap();
    Body::Edit { id, text }
}

fn texts(found: &SearchHits) -> Vec<String> {
    let messages = found.messages.iter();
    messages
        .map(|message| message.text.clone().unwrap())
        .collect()
}

#[tokio::test]
async fn search_finds_words_phrases_prefixes_and_writers_with_the_newest_first() {
    let mut node = SearchTestStore::start("n1");
    for text in [
        "Deploy of n1 failed",
        "the deployment works",
        "負荷テストをする",
        "Ärger 👍🏽",
    ] {
        node.send(text).await;
    }
    node.submit(room("lobby"), BOB, message_body("n1 deploy OK"))
        .await;
    for (query, wanted) in [
        ("deploy", vec!["n1 deploy OK", "Deploy of n1 failed"]),
        ("n1 DEPLOY failed", vec!["Deploy of n1 failed"]),
        ("\"n1 deploy\"", vec!["n1 deploy OK"]),
        (
            "depl*",
            vec![
                "n1 deploy OK",
                "the deployment works",
                "Deploy of n1 failed",
            ],
        ),
        (
            "de*",
            vec![
                "n1 deploy OK",
                "the deployment works",
                "Deploy of n1 failed",
            ],
        ),
        ("deploym*", vec!["the deployment works"]),
        ("\"n1 deploy\" from:bob", vec!["n1 deploy OK"]),
        ("deploy from:ALICE", vec!["Deploy of n1 failed"]),
        ("from:bob", vec!["n1 deploy OK"]),
        ("荷テスト", vec!["負荷テストをする"]),
        ("負テスト", vec![]),
        ("👍 arger", vec!["Ärger 👍🏽"]),
        ("deploy nothing", vec![]),
        ("nothin*", vec![]),
        ("AND OR NOT NEAR", vec![]),
    ] {
        assert_eq!(node.find(query).await, wanted, "{query}");
    }
    let after = format!("n1 after:{}", START.0 + 1_000);
    assert_eq!(node.find(&after).await, ["n1 deploy OK"]);
    let before = format!("n1 before:{}", START.0 + 5_000);
    assert_eq!(node.find(&before).await, ["Deploy of n1 failed"]);
}

#[tokio::test]
async fn search_finds_the_new_text_of_edited_messages_and_no_deleted_ones() {
    let mut node = SearchTestStore::start("n1");
    let one = node.send("red apple").await;
    let two = node.send("red pear").await;
    assert_eq!(node.find("red").await, ["red pear", "red apple"]);
    node.submit(room("lobby"), ALICE, edit_body(&one, "green apple"))
        .await;
    assert_eq!(node.find("red").await, ["red pear"]);
    assert_eq!(node.find("green").await, ["green apple"]);
    node.submit(room("lobby"), ALICE, Body::Delete { id: two })
        .await;
    assert_eq!(node.find("red").await, [""; 0]);
    node.submit(room("lobby"), ALICE, edit_body(&one, "red apple"))
        .await;
    assert_eq!(node.find("apple red").await, ["red apple"]);
}

#[tokio::test]
async fn a_rebuilt_index_contains_only_the_latest_text_of_an_edited_message() {
    let mut node = SearchTestStore::start("n1");
    let one = node.send("red apple").await;
    node.submit(room("lobby"), ALICE, edit_body(&one, "green apple"))
        .await;
    let node = node
        .restart("n1", |dir| {
            index_file::remove(&dir.path().join(index_file::INDEX_FILE)).unwrap()
        })
        .await;
    assert_eq!(node.find("apple").await, ["green apple"]);
    assert_eq!(node.find("red").await, [""; 0]);
}

#[tokio::test]
async fn a_message_accepted_by_two_nodes_is_found_once_at_its_earlier_position() {
    let mut one = SearchTestStore::start("n1");
    let mut two = SearchTestStore::start("n2");
    let first = one
        .submit(room("lobby"), ALICE, message_body("said twice"))
        .await;
    two.clock.advance(Duration::from_millis(10));
    two.submit(room("lobby"), ALICE, message_body("said twice"))
        .await;
    assert_eq!(two.find("twice").await, ["said twice"]);
    // A client has sent the same message to both stores. Store `two` accepted it later than store `one`, and now
    // receives the earlier copy.
    two.store.ingest(one.log()).await.unwrap();
    let found = two.search("twice", lobby(), 10).await;
    assert_eq!(texts(&found), ["said twice"]);
    assert_eq!(found.messages[0].ts, first.place.ts);
    // Store `one` now receives the later copy, which changes nothing.
    one.store.ingest(two.log()).await.unwrap();
    assert_eq!(one.find("twice").await, ["said twice"]);
    let id = first.id;
    two.submit(room("lobby"), ALICE, edit_body(&id, "said once"))
        .await;
    assert_eq!(two.find("said").await, ["said once"]);
    assert_eq!(two.find("twice").await, [""; 0]);
}

#[tokio::test]
async fn search_finds_late_messages_and_edits_that_arrived_before_their_message() {
    let mut one = SearchTestStore::start("n1");
    let mut two = SearchTestStore::start("n2");
    let id = one.send("early words").await;
    two.clock.advance(Duration::from_mins(1));
    two.store.ingest(one.log()).await.unwrap();
    two.submit(room("lobby"), ALICE, edit_body(&id, "late words"))
        .await;
    two.submit(room("lobby"), ALICE, message_body("new words"))
        .await;
    let mut three = SearchTestStore::start("n3");
    three
        .submit(room("lobby"), BOB, message_body("own words"))
        .await;
    let log = two.log();
    let (of_one, of_two): (Vec<_>, Vec<_>) = log
        .into_iter()
        .partition(|event| event.origin.as_str().starts_with("n1"));
    three.store.ingest(of_two).await.unwrap();
    assert_eq!(three.find("words").await, ["new words", "own words"]);
    three.store.ingest(of_one).await.unwrap();
    let found = three.search("words", lobby(), 10).await;
    assert_eq!(found.messages.len(), 3);
    assert_eq!(three.find("early").await, [""; 0]);
    assert_eq!(three.find("late").await, ["late words"]);
}

#[tokio::test]
async fn search_covers_only_rooms_that_the_user_may_read() {
    let mut node = SearchTestStore::start("n1");
    let alice = uid(ALICE);
    let bob = uid(BOB);
    let carol = uid("cccc4444");
    node.send("secret of the lobby").await;
    node.submit(room("ops"), ALICE, message_body("secret of ops"))
        .await;
    let direct = RoomKey::direct(&alice, &bob);
    node.submit(direct.clone(), BOB, message_body("secret of two"))
        .await;
    let scope = |rooms: &[&str], of: Option<&Uid>| Scope {
        rooms: rooms.iter().map(|name| room(name)).collect(),
        directs_of: of.cloned(),
    };
    for (scope, wanted) in [
        (
            scope(&["lobby", "ops"], None),
            vec!["secret of ops", "secret of the lobby"],
        ),
        (
            scope(&["ops"], Some(&alice)),
            vec!["secret of two", "secret of ops"],
        ),
        (scope(&[], Some(&bob)), vec!["secret of two"]),
        (scope(&["nowhere"], Some(&carol)), vec![]),
        (scope(&[], None), vec![]),
        (
            Scope {
                rooms: vec![direct],
                directs_of: None,
            },
            vec!["secret of two"],
        ),
    ] {
        let found = node.search("secret", scope.clone(), 10).await;
        assert_eq!(texts(&found), wanted, "{scope:?}");
        assert_eq!(node.search("secr*", scope, 10).await, found);
    }
}

#[tokio::test]
async fn search_pages_go_back_in_time_without_splitting_equal_timestamps() {
    let mut node = SearchTestStore::start("n1");
    // Stores three groups of six messages. The messages of a group come from six nodes and have the same timestamp.
    for moment in 0..3 {
        let events = (0..6).map(|n| {
            Arc::new(Event {
                origin: Origin::parse(&format!("m{n}-0000")).unwrap(),
                seq: moment + 1,
                ts: START + Duration::from_millis(moment),
                room: room("lobby"),
                uid: uid(ALICE),
                name: UserName::parse("alice").unwrap(),
                nonce: Nonce::parse(&format!("{moment}-{n}")).unwrap(),
                body: message_body(&format!("tick {moment} {n}")),
            })
        });
        node.store.ingest(events.collect()).await.unwrap();
        while node.commits.try_next().is_some() {}
    }
    node.clock.advance(Duration::from_secs(1));
    node.send("tick last").await;
    let mut all = Vec::new();
    let mut before = i64::MAX;
    loop {
        let query = format!("tick before:{before}");
        let page = node.search(&query, lobby(), 2).await;
        all.extend(texts(&page));
        before = page.messages.last().unwrap().ts.0;
        let same = page
            .messages
            .iter()
            .filter(|message| message.ts.0 == before)
            .count();
        assert!(same == 6 || page.messages.len() == 2, "{page:?}");
        if !page.more {
            break;
        }
    }
    let of = |moment: u64| (0..6).rev().map(move |n| format!("tick {moment} {n}"));
    let wanted = std::iter::once("tick last".to_owned()).chain((0..3).rev().flat_map(of));
    assert_eq!(all, wanted.collect::<Vec<_>>());
}

/// Four nodes have written at these times, in milliseconds. The later messages of a second often arrive first.
const CROWDED_SECONDS: [&[u64]; 4] = [
    &[900, 1_000, 2_999, 7_500, 60_000],
    &[0, 900, 999, 1_001, 3_000, 7_500],
    &[1, 2, 3, 899, 2_000, 2_001, 7_499, 7_500],
    &[450, 1_999, 5_000, 59_999],
];

#[tokio::test]
async fn messages_that_share_a_second_keep_their_order_in_pages_and_date_filters() {
    let mut node = SearchTestStore::start("n1");
    let mut written = Vec::new();
    for (writer, times) in CROWDED_SECONDS.into_iter().enumerate() {
        let events = (1..).zip(times).map(|(seq, millis)| {
            let ts = START + Duration::from_millis(*millis);
            let text = format!("tick {millis} {writer}");
            written.push((ts.0, text.clone()));
            Arc::new(Event {
                origin: Origin::parse(&format!("m{writer}-0000")).unwrap(),
                seq,
                ts,
                room: room("lobby"),
                uid: uid(ALICE),
                name: UserName::parse("alice").unwrap(),
                nonce: Nonce::parse(&format!("{millis}-{writer}")).unwrap(),
                body: message_body(&text),
            })
        });
        node.store.ingest(events.collect()).await.unwrap();
        assert_eq!(node.find("tick").await.len(), written.len());
    }
    // The deletion frees the id of the first second, and the edit gives it to another message.
    node.clock.advance(Duration::from_mins(2));
    let id = |nonce| MessageId::new(&uid(ALICE), &Nonce::parse(nonce).unwrap());
    node.submit(room("lobby"), ALICE, Body::Delete { id: id("900-0") })
        .await;
    node.submit(room("lobby"), ALICE, edit_body(&id("2-2"), "tick edited"))
        .await;
    written.retain(|(_, text)| text != "tick 900 0");
    let edited = written.iter_mut().find(|(_, text)| text == "tick 2 2");
    edited.unwrap().1 = "tick edited".to_owned();
    written.sort_by(|one, other| other.cmp(one));

    let between = |after: i64, before: i64| {
        let inside = written.iter().filter(|(ts, _)| after < *ts && *ts < before);
        Vec::from_iter(inside.map(|(_, text)| text.clone()))
    };
    for (ts, _) in &written {
        for edge in [ts - 1, *ts, ts + 1] {
            let before = node.find(&format!("tick before:{edge}")).await;
            assert_eq!(before, between(0, edge));
            let after = node.find(&format!("tick after:{edge}")).await;
            assert_eq!(after, between(edge, i64::MAX));
        }
    }
    for limit in [1, 2, 5] {
        let mut page = node.search("tick", lobby(), limit).await;
        let mut all = texts(&page);
        while page.more {
            let query = format!("tick before:{}", page.messages.last().unwrap().ts.0);
            page = node.search(&query, lobby(), limit).await;
            all.extend(texts(&page));
        }
        assert_eq!(all, between(0, i64::MAX), "{limit}");
    }
}

#[tokio::test]
async fn an_index_that_is_missing_damaged_or_of_another_log_is_made_anew() {
    let mut node = SearchTestStore::start("n1");
    node.send("old words").await;
    assert_eq!(node.find("words").await, ["old words"]);
    let index = |dir: &TempDir| dir.path().join(index_file::INDEX_FILE);
    let wreck: [fn(&std::path::Path); 5] = [
        |path| index_file::remove(path).unwrap(),
        |path| {
            fs::write(
                path,
                "no database at all, but long enough to be looked at".repeat(100),
            )
            .unwrap()
        },
        |path| {
            // Damages the index: overwrites everything after the first page of its file.
            let file = fs::OpenOptions::new().write(true).open(path).unwrap();
            let length = file.metadata().unwrap().len();
            file.write_all_at(&vec![0x5a; (length - 4096) as usize], 4096)
                .unwrap();
        },
        |path| {
            let conn = rusqlite::Connection::open(path).unwrap();
            conn.pragma_update(None, "user_version", 99).unwrap();
        },
        |path| fs::write(path, "").unwrap(),
    ];
    for (n, wreck) in wreck.into_iter().enumerate() {
        node = node.restart("n1", |dir| wreck(&index(dir))).await;
        assert_eq!(node.find("words").await, ["old words"], "wreck {n}");
    }
    // Replaces the index with one built from another log, which uses the same ids for different messages and rooms.
    let mut other = SearchTestStore::start("n1");
    other.send("other words").await;
    assert_eq!(other.find("words").await, ["other words"]);
    other.store.close().await;
    let node = node
        .restart("n1", |dir| {
            fs::copy(index(&other.dir), index(dir)).unwrap();
        })
        .await;
    assert_eq!(node.find("words").await, ["old words"]);
}

#[tokio::test]
async fn messages_from_an_index_that_kept_vowel_marks_are_found_without_them() {
    let mut node = SearchTestStore::start("n1");
    node.send("שָׁלוֹם").await;
    assert_eq!(node.find("שלום").await, ["שָׁלוֹם"]);
    let write_as_version_2 = |dir: &TempDir| {
        let conn = rusqlite::Connection::open(dir.path().join(index_file::INDEX_FILE)).unwrap();
        conn.execute_batch(
            "UPDATE places SET words = replace(words, 'שלום', 'שָׁלוֹם');
             INSERT INTO docs (docs) VALUES ('delete-all');
             INSERT INTO docs (rowid, words) SELECT id, words FROM places;
             PRAGMA user_version = 2",
        )
        .unwrap();
    };
    let node = node.restart("n1", write_as_version_2).await;
    for query in ["שלום", "שָׁלוֹם", "שָלום"] {
        assert_eq!(node.find(query).await, ["שָׁלוֹם"], "{query}");
    }
}

#[tokio::test]
async fn the_search_index_resumes_after_its_writer_was_killed() {
    let mut node = SearchTestStore::start("n1");
    for n in 0..50 {
        node.send(&format!("word {n}")).await;
    }
    assert_eq!(node.find("word").await.len(), 50);
    // Copies the files while the store is open, so that the copy is like what a killed process leaves.
    let copy = tempfile::tempdir().unwrap();
    for end in ["", "-wal"] {
        let name = format!("{}{end}", index_file::INDEX_FILE);
        fs::copy(node.dir.path().join(&name), copy.path().join(&name)).unwrap();
    }
    for n in 50..60 {
        node.send(&format!("word {n}")).await;
    }
    assert_eq!(node.find("word").await.len(), 60);
    let node = node
        .restart("n1", |dir| {
            index_file::remove(&dir.path().join(index_file::INDEX_FILE)).unwrap();
            for end in ["", "-wal"] {
                let name = format!("{}{end}", index_file::INDEX_FILE);
                fs::copy(copy.path().join(&name), dir.path().join(&name)).unwrap();
            }
        })
        .await;
    assert_eq!(node.find("word").await.len(), 60);
}

#[tokio::test]
async fn an_unwritable_search_index_makes_searches_fail_but_messages_are_stored() {
    let node = SearchTestStore::start("n1");
    let mut node = node
        .restart("n1", |dir| {
            let path = dir.path().join(index_file::INDEX_FILE);
            index_file::remove(&path).unwrap();
            fs::create_dir(&path).unwrap();
        })
        .await;
    node.send("words").await;
    let query = Query::parse("words").unwrap();
    let began = Instant::now();
    loop {
        match node.store.search(query.clone(), lobby(), 10).await {
            Err(StoreError::NoSearch(_)) => break,
            other => assert!(began.elapsed() < DEADLINE, "{other:?}"),
        }
    }
    node.send("more words").await;
    let node = node
        .restart("n1", |dir| {
            fs::remove_dir(dir.path().join(index_file::INDEX_FILE)).unwrap()
        })
        .await;
    assert_eq!(node.find("words").await, ["more words", "words"]);
}

#[tokio::test]
async fn searches_are_answered_while_the_index_takes_no_message_and_it_catches_up_by_itself() {
    let mut node = SearchTestStore::start("n1");
    node.send("first words").await;
    assert_eq!(node.find("words").await, ["first words"]);
    let holder = rusqlite::Connection::open(node.dir.path().join(index_file::INDEX_FILE)).unwrap();
    holder.execute_batch("BEGIN IMMEDIATE").unwrap();
    node.send("second words").await;
    let began = Instant::now();
    let mut has_failed = false;
    while !has_failed {
        has_failed = node.store.search_failure().is_some();
        let query = Query::parse("words").unwrap();
        let found = node.store.search(query, lobby(), 10).await.unwrap();
        assert_eq!((found.indexed_percent, found.messages.len()), (Some(50), 1));
        assert!(began.elapsed() < 3 * DEADLINE);
    }
    holder.execute_batch("ROLLBACK").unwrap();
    assert_eq!(node.find("words").await.len(), 2);
    assert!(node.store.search_failure().is_none());
}

#[tokio::test]
async fn a_prefix_search_finds_all_of_many_matching_words() {
    let mut node = SearchTestStore::start("n1");
    for n in 0..150 {
        node.send(&format!("build{n:03} done")).await;
    }
    assert_eq!(node.find("buil*").await.len(), 100);
    assert_eq!(node.find("build00*").await.len(), 10);
    assert_eq!(node.find("\"build007 done\"").await, ["build007 done"]);
    let many: String = (10..42).map(|n| format!("build{n}* ")).collect();
    assert_eq!(node.find(&many).await, [""; 0]);
}

#[tokio::test]
async fn storing_does_not_wait_for_the_index() {
    let mut node = SearchTestStore::start("n1");
    node.send("first").await;
    assert_eq!(node.find("first").await, ["first"]);
    // Another connection locks the index, so that the indexer's thread must wait.
    let holder = rusqlite::Connection::open(node.dir.path().join(index_file::INDEX_FILE)).unwrap();
    holder.execute_batch("BEGIN IMMEDIATE").unwrap();
    node.send("second 0").await;
    let query = Query::parse("second").unwrap();
    let found = node.store.search(query, lobby(), 10).await.unwrap();
    assert_eq!((found.is_indexed(), found.messages.len()), (false, 0));
    let began = Instant::now();
    for n in 1..100 {
        node.send(&format!("second {n}")).await;
        assert!(began.elapsed() < DEADLINE);
    }
    holder.execute_batch("ROLLBACK").unwrap();
    assert_eq!(node.find("second").await.len(), 100);
}

#[tokio::test]
async fn a_rebuilt_index_has_no_word_of_an_expired_message() {
    let mut node = SearchTestStore::start("n1");
    node.send("zanzibar").await;
    let cutoff = node
        .submit(room("lobby"), BOB, message_body("timbuktu"))
        .await;
    let wait_for_words = async |expected: [bool; 2]| {
        let began = Instant::now();
        loop {
            let files = ["", "-wal"].map(|end| format!("{}{end}", index_file::INDEX_FILE));
            let bytes = files.map(|file| fs::read(node.dir.path().join(file)).unwrap_or_default());
            let text = String::from_utf8_lossy(&bytes.concat()).into_owned();
            if ["zanzibar", "timbuktu"].map(|word| text.contains(word)) == expected {
                return;
            }
            assert!(began.elapsed() < DEADLINE, "never {expected:?}");
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    wait_for_words([true, true]).await;
    node.store.expire(None, cutoff.place.ts).await.unwrap();
    node.store.rebuild_search();
    wait_for_words([false, true]).await;
}

#[tokio::test]
async fn an_index_that_has_missed_too_many_expired_messages_is_rebuilt() {
    let mut node = SearchTestStore::start("n1");
    node.send("zanzibar").await;
    assert_eq!(node.find("zanzibar").await, ["zanzibar"]);
    let expire_a_million = |dir: &TempDir| {
        let log = rusqlite::Connection::open(dir.path().join("log.sqlite3")).unwrap();
        let sql = "DELETE FROM timeline; INSERT INTO removed_messages VALUES (1000000, 0, 0, 0)";
        log.execute_batch(sql).unwrap();
    };
    let mut node = node.restart("n1", expire_a_million).await;
    node.send("timbuktu").await;
    assert_eq!(node.find("timbuktu").await, ["timbuktu"]);
    node.store.close().await;
    let bytes = fs::read(node.dir.path().join(index_file::INDEX_FILE)).unwrap();
    assert!(!String::from_utf8_lossy(&bytes).contains("zanzibar"));
}

#[tokio::test]
async fn many_matches_in_other_rooms_hide_none_in_the_scope() {
    let mut node = SearchTestStore::start("n1");
    let rooms = Vec::from(["a", "b", "c", "d", "e"].map(room));
    for room in &rooms {
        node.submit(room.clone(), ALICE, message_body("disk here"))
            .await;
    }
    let scope = Scope {
        rooms,
        directs_of: None,
    };
    for _ in 0..3 {
        for _ in 0..6 {
            node.send("disk elsewhere").await;
        }
        assert_eq!(
            texts(&node.search("disk", scope.clone(), 9).await),
            ["disk here"; 5]
        );
    }
}
