//! Tells the operator what an import has brought, or will bring.

use std::collections::BTreeSet;

use super::history::{ImportedHistory, Skipped};
use super::upload::UploadCounts;
use crate::protocol::control::ImportCounts;
use crate::protocol::text::clean;
use crate::protocol::{Body, RoomKey};

/// Maximum renamings that are listed. Years of IRC have thousands.
const RENAMINGS_MAX: usize = 30;

/// The sentences that differ between an import and a dry run.
struct Wording {
    imported: &'static str,
    renamed: &'static str,
    skipped: &'static str,
    next_step: &'static str,
}

const DONE: Wording = Wording {
    imported: "Imported:",
    renamed: "Renamed:",
    skipped: "Left out:",
    next_step: "`chat claim` lists the imported people, and `chat claim NAME` hands one to their owner.",
};

const DRY_RUN: Wording = Wording {
    imported: "Will be imported:",
    renamed: "Will be renamed:",
    skipped: "Will be left out:",
    next_step: "Nothing was stored. Import without --dry-run, then hand people to their owners with `chat claim`.",
};

pub(super) fn format(history: &ImportedHistory, counts: &UploadCounts, dry_run: bool) -> String {
    let wording = if dry_run { DRY_RUN } else { DONE };
    let sections = [
        section(wording.imported, &imported_lines(history, counts)),
        section(wording.renamed, &renamed_lines(&history.renamed)),
        section(wording.skipped, &skipped_lines(history, counts.messages)),
    ];
    format!("{}{}\n", sections.concat(), wording.next_step)
}

/// Explains why files without any usable message cannot be imported.
pub(super) fn nothing_found(history: &ImportedHistory) -> String {
    let skipped = skipped_lines(history, ImportCounts::default());
    let mut text = "the files have no message that can be imported".to_owned();
    if !skipped.is_empty() {
        text += &format!("; left out: {}", skipped.join("; "));
    }
    if history.skipped.contains_key(&Skipped::OtherLogs) {
        text += ". For a single log with another name, give --room";
    }
    text
}

fn section(title: &str, lines: &[String]) -> String {
    if lines.is_empty() {
        return String::new();
    }
    let indented = lines
        .iter()
        .map(|line| format!("  {}\n", clean(line, false)));
    format!("{title}\n{}", indented.collect::<String>())
}

fn imported_lines(history: &ImportedHistory, counts: &UploadCounts) -> Vec<String> {
    let count = |is_counted: fn(&Body) -> bool| {
        history
            .events
            .iter()
            .filter(|event| is_counted(&event.body))
            .count()
    };
    let new_and_known =
        |counts: ImportCounts| format!("{} new, {} already here", counts.new, counts.known);
    let reactions = count(|body| matches!(body, Body::React { .. }));
    let edits = count(|body| matches!(body, Body::Edit { .. }));
    let mut lines = room_lines(history);
    lines.extend([
        format!("people: {}", new_and_known(counts.people)),
        format!("messages: {}", new_and_known(counts.messages)),
        format!("reactions to these: {reactions}"),
        format!("edits of these: {edits}"),
    ]);
    lines
}

/// Private rooms are only counted, because their names can be confidential.
fn room_lines(history: &ImportedHistory) -> Vec<String> {
    let rooms: BTreeSet<&RoomKey> = history.events.iter().map(|event| &event.room).collect();
    let (mut open, mut private, mut direct) = (Vec::new(), 0, 0);
    for room in rooms {
        match room {
            RoomKey::Room(name) if name.is_of_private_room() => private += 1,
            RoomKey::Room(name) => open.push(name.as_str()),
            RoomKey::Direct(..) => direct += 1,
        }
    }
    let open = match open.len() {
        0 => "0".to_owned(),
        count => format!("{count} ({})", open.join(", ")),
    };
    vec![
        format!("open rooms: {open}"),
        format!("private rooms: {private}"),
        format!("direct conversations: {direct}"),
    ]
}

fn renamed_lines(renamed: &[(String, String)]) -> Vec<String> {
    let listed = renamed.iter().take(RENAMINGS_MAX);
    let mut lines: Vec<String> = listed.map(|(from, to)| format!("{from} to {to}")).collect();
    if renamed.len() > RENAMINGS_MAX {
        lines.push(format!("and {} more", renamed.len() - RENAMINGS_MAX));
    }
    lines
}

fn skipped_lines(history: &ImportedHistory, messages: ImportCounts) -> Vec<String> {
    let by_node = [
        (
            "messages older than their room keeps them",
            messages.expired,
        ),
        ("messages dated in the future", messages.future),
    ];
    let by_readers = history
        .skipped
        .iter()
        .map(|(what, count)| (what.description(), *count));
    by_node
        .into_iter()
        .chain(by_readers)
        .filter(|(_, count)| *count > 0)
        .map(|(what, count)| format!("{what}: {count}"))
        .collect()
}
