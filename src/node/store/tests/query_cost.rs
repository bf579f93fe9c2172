//! Tests that reads cost the same in long and short logs. They count the steps that SQLite takes, because the time
//! would differ from run to run.

use std::time::Duration;

use rusqlite::StatementStatus;

use super::*;
use crate::store::disk::data_folder::LOG_FILE;
use crate::store::reading::pagination;
use crate::store::tables::event_rows::kind;
use crate::store::tables::schema;

const LONG_ROOM_MESSAGES: usize = 20_000;

/// Returns a store with many messages in the lobby, some with updates, and even more in other rooms.
async fn store_with_long_room() -> TestStore {
    let mut node = TestStore::start("n1");
    for chunk in 0..LONG_ROOM_MESSAGES / 5_000 {
        node.clock.advance(Duration::from_secs(10));
        let new_events = (0..5_000).map(|n| {
            let mut event = new_event(ALICE, &format!("{chunk}-{n}"), message_body("hello"));
            if n % 2 == 0 {
                event.room = RoomKey::Room(RoomName::parse(&format!("room{}", n % 50)).unwrap());
            }
            event
        });
        node.store.submit_all(new_events.collect()).await.unwrap();
        let target = id(ALICE, &format!("{chunk}-1"));
        let reactions = (0..50).map(|n| {
            new_event(
                BOB,
                &format!("{chunk}-{n}"),
                reaction_body(&target, "👍", n % 2 == 0),
            )
        });
        node.store.submit_all(reactions.collect()).await.unwrap();
        node.committed();
    }
    node
}

/// Returns how many steps SQLite's virtual machine takes to read the messages that a client gets when it joins a room.
fn join_cost(node: &TestStore, room: &str) -> i32 {
    let room = RoomKey::Room(RoomName::parse(room).unwrap());
    let held = node.store.held();
    let path = node.dir.path().join(LOG_FILE);
    let reader = Reader::new(schema::open_reader(&path).unwrap());
    let steps = |sql: &str, room: &RoomKey| {
        let rid = reader.rid(room).unwrap().unwrap_or(-1);
        let mut select = reader.conn().prepare(sql).unwrap();
        let mut rows = select.query((rid, i64::MAX)).unwrap();
        for _ in 0..51 {
            if rows.next().unwrap().is_none() {
                break;
            }
        }
        drop(rows);
        assert_eq!(select.get_status(StatementStatus::FullscanStep), 0);
        assert_eq!(select.get_status(StatementStatus::Sort), 0);
        select.get_status(StatementStatus::VmStep)
    };
    reader.newest(&room, 50, &held).unwrap();
    steps(&pagination::page_sql("<", "DESC"), &room)
}

#[tokio::test]
async fn joining_a_long_room_costs_what_fifty_messages_cost() {
    let mut node = store_with_long_room().await;
    for n in 0..51 {
        let mut event = new_event(BOB, &format!("short{n}"), message_body("hello"));
        event.room = RoomKey::Room(RoomName::parse("short").unwrap());
        node.submit(event).await.unwrap();
    }
    let long = join_cost(&node, "lobby");
    let short = join_cost(&node, "short");
    assert!(
        short > 51 && long <= short + short / 10,
        "{long} steps, and {short} of a short room"
    );
}

#[tokio::test]
async fn no_sql_statement_scans_a_whole_table() {
    let node = store_with_long_room().await;
    let path = node.dir.path().join(LOG_FILE);
    let conn = schema::open_reader(&path).unwrap();
    let mut looked_at = 0;
    for statement in all_statements() {
        let mut explain = conn
            .prepare(&format!("EXPLAIN QUERY PLAN {statement}"))
            .unwrap();
        let unbound = explain.parameter_count();
        let values = vec![rusqlite::types::Value::Integer(1); unbound];
        let plan: Vec<String> = explain
            .query_map(rusqlite::params_from_iter(values), |row| row.get(3))
            .unwrap()
            .collect::<Result<_, _>>()
            .unwrap();
        looked_at += 1;
        for step in &plan {
            // A scan of the table `origins` is allowed, because it is short. It has one row for each origin, and a node
            // begins a new origin only rarely, for example after a backup was restored.
            let whole =
                step.starts_with("SCAN") && !ALLOWED_SCANS.iter().any(|ok| step.contains(ok));
            assert!(
                !whole && !step.contains("TEMP B-TREE"),
                "{statement}\n{plan:#?}"
            );
        }
    }
    assert!(looked_at > 30, "only {looked_at} statements were found");
}

/// By default SQLite may plan a statement again when new values are bound to it. For most statements, planning takes
/// longer than running.
#[tokio::test]
async fn each_sql_statement_is_planned_only_once_for_all_values() {
    let node = store_with_long_room().await;
    let path = node.dir.path().join(LOG_FILE);
    let writer = schema::open_writer(&path).unwrap();
    let reader = schema::open_reader(&path).unwrap();
    let selects = all_statements().filter(|statement| statement.starts_with("SELECT "));
    let pages = [
        pagination::page_sql("<", "DESC"),
        pagination::page_sql(">", "ASC"),
    ];
    for sql in selects.chain(pages) {
        for conn in [&writer, &reader] {
            let mut select = conn.prepare(&sql).unwrap();
            for value in 1..4 {
                let values = vec![value; select.parameter_count()];
                let mut rows = select.query(rusqlite::params_from_iter(values)).unwrap();
                rows.next().unwrap();
            }
            assert_eq!(select.get_status(StatementStatus::RePrepare), 0, "{sql}");
        }
    }
}

/// Full scans that query plans may contain: scans of the short table `origins`, of constant rows and of subqueries.
/// The index of rooms is scanned only if their table is damaged.
const ALLOWED_SCANS: &[&str] = &[
    "SCAN o",
    "SCAN origins",
    "CONSTANT ROW",
    "SCAN (subquery",
    "SCAN rooms USING COVERING INDEX sqlite_autoindex_rooms_1",
];

/// Returns the SQL statements in the store's source files.
fn all_statements() -> impl Iterator<Item = String> {
    let sources = [
        include_str!("../tables/message_id_index.rs"),
        include_str!("../tables/interner.rs"),
        include_str!("../writing/log.rs"),
        include_str!("../writing/merge.rs"),
        include_str!("../reading/missed_events.rs"),
        include_str!("../reading/reader.rs"),
        include_str!("../writing/registers.rs"),
        include_str!("../reading/missed_messages.rs"),
        include_str!("../soft/soft_state.rs"),
        include_str!("../reading/current_message.rs"),
    ];
    sources.into_iter().flat_map(statements)
}

/// Returns the SQL statements that are complete string literals in a source file.
fn statements(source: &str) -> Vec<String> {
    let code = source.replace("\\\n", "\n");
    let quoted = code.split('"').skip(1).step_by(2);
    let whole = quoted.filter(|text| {
        ["SELECT ", "INSERT ", "DELETE ", "UPDATE "]
            .iter()
            .any(|verb| text.starts_with(verb))
    });
    whole
        .map(|text| {
            text.replace(
                "{MESSAGE_COLUMNS}",
                crate::store::reading::current_message::MESSAGE_COLUMNS,
            )
            .replace(
                "{MESSAGE_JOINS}",
                crate::store::reading::current_message::MESSAGE_JOINS,
            )
            .replace("{MESSAGE}", &kind::MESSAGE.to_string())
            .replace("{}", crate::store::tables::event_rows::EVENT_COLUMNS)
        })
        .collect()
}
