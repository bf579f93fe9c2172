//! Runs each request of the table on a small chat and on one ten times as large, and compares the work. The requests, and
//! the reasons why some may grow, are in `request_work.txt`.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use chat_protocol::requests::RIGHTS;
use chat_protocol::{MessageId, Ts};
use serde_json::Value;

use super::grown_chat::{grow, ops};
use super::{ask, start, user};
use crate::features::threads::reply_effect;
use crate::session::NodeSession;
use crate::shared::Shared;
use crate::store::work_meter::WorkMeter;

/// Each kind of work, with the amount that does not count as growth.
const KINDS: [(&str, u64); 3] = [
    ("steps of SQLite", 500),
    ("allocated bytes", 20_000),
    ("bytes of the answer", 200),
];

/// The first turn fills caches, and the node's jobs use the writer too, so the smallest of this many counts.
const TURNS: usize = 3;

struct Case {
    request: String,
    /// `grows: WHY`, `refused: CODE` or nothing.
    remark: String,
}

fn cases() -> Vec<Case> {
    let table = std::fs::read_to_string(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/dispatch/tests/request_work.txt"
    ))
    .unwrap();
    let case = |line: &str| {
        let (request, remark) = line.split_once(" # ").unwrap_or((line, ""));
        let (name, fields) = request.split_once(' ').unwrap_or((request, r#""re":1"#));
        Case {
            request: format!(r#"{{"type":"{name}",{fields}}}"#),
            remark: remark.to_owned(),
        }
    };
    table
        .lines()
        .filter(|line| line.starts_with(char::is_alphabetic))
        .map(case)
        .collect()
}

/// Also does what the node's jobs do after a reply or an edit.
async fn answer_and_follow_up(
    shared: &Arc<Shared>,
    session: &mut NodeSession,
    line: &str,
) -> String {
    let request = first_frame(line);
    let answer = ask(session, line).await;
    if request["type"] == "edit" {
        shared.store.erase_next(Vec::new()).await.unwrap();
    } else if request["reply_to"].is_string() {
        let node = Arc::clone(shared);
        let sent = first_frame(&answer);
        let id = MessageId::parse(sent["id"].as_str().unwrap()).unwrap();
        let ts = Ts(sent["ts"].as_i64().unwrap());
        let effect = shared
            .store
            .read(move |reader| reply_effect(&node, reader, &ops(), &id, ts));
        assert_eq!(effect.await.unwrap().unwrap().notified.len(), 5);
    }
    answer
}

fn first_frame(lines: &str) -> Value {
    serde_json::from_str(lines.lines().next().unwrap_or("{}")).unwrap()
}

/// Returns the work of each case, and adds unexpected answers to `faults`.
fn measure(factor: usize, faults: &mut Vec<String>) -> Vec<[u64; 3]> {
    let folder = tempfile::tempdir().unwrap();
    let meter = WorkMeter::install(folder.path());
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .unwrap();
    let node = runtime.block_on(start(folder.path()));
    let mut ann = runtime.block_on(user(&node, "ann"));
    let uid = ann.uid().unwrap().clone();
    runtime.block_on(async {
        ask(
            &mut ann,
            r#"{"type":"password","new":"rye bread and radishes 0"}"#,
        )
        .await;
        grow(&node.shared, &uid, factor).await;
        while ask(&mut ann, r#"{"type":"find","query":"jobs"}"#)
            .await
            .contains(r#""indexed":false"#)
        {}
        while node.shared.store.erase_next(Vec::new()).await.unwrap() {}
        node.shared.store.wipe().await.unwrap();
    });
    let mut work = Vec::new();
    for Case { request, remark } in cases() {
        let mut least = [u64::MAX; 3];
        for turn in 0..TURNS {
            let line = request
                .replace("$ME", uid.as_str())
                .replace("$TURN", &turn.to_string())
                .replace("$NEXT", &(turn + 1).to_string());

            let take = || [&meter.steps, &meter.allocated].map(|it| it.swap(0, Relaxed));
            take();
            let mut asking = pin!(answer_and_follow_up(&node.shared, &mut ann, &line));
            let lines = runtime.block_on(poll_fn(|context| {
                meter.count(|| asking.as_mut().poll(context))
            }));
            let [steps, allocated] = take();
            let now = [steps, allocated, lines.len() as u64];
            least = std::array::from_fn(|at| least[at].min(now[at]));
            let first = first_frame(&lines);
            if first["code"].as_str().filter(|_| first["type"] == "error")
                != remark.strip_prefix("refused: ")
            {
                faults.push(format!("{request} gets {first}"));
            }
        }
        work.push(least);
    }
    runtime.block_on(node.stop());
    work
}

#[test]
fn no_request_does_more_work_in_a_larger_chat_without_a_stated_reason() {
    let mut faults = Vec::new();
    let [small, large] = [1, 10].map(|factor| measure(factor, &mut faults));
    for ((case, small), large) in cases().iter().zip(small).zip(large) {
        for (at, (kind, slack)) in KINDS.into_iter().enumerate() {
            if large[at] > 2 * small[at] + slack && !case.remark.starts_with("grows: ") {
                faults.push(format!(
                    "{} grows from {} to {} {kind}",
                    case.request, small[at], large[at]
                ));
            }
        }
    }
    faults.dedup();
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn each_request_of_the_table_has_a_case() {
    let cases = cases();
    for (name, _) in RIGHTS {
        assert!(
            cases
                .iter()
                .any(|it| it.request.starts_with(&format!(r#"{{"type":"{name}","#))),
            "{name}"
        );
    }
}
