//! Tells the operator what an import has brought, or will bring.

use chat_protocol::RoomKey;
use chat_protocol::control::ImportCounts;
use chat_protocol::text::clean;

use super::history::ImportedHistory;
use super::skipped::Skipped;
use super::upload::UploadCounts;

/// Maximum renamings that are listed. Years of IRC have thousands.
const RENAMINGS_MAX: usize = 30;

/// The sentences that differ between an import and a dry run.
struct Wording {
    imported: &'static str,
    renamed: &'static str,
    removed: &'static str,
    skipped: &'static str,
    next_step: &'static str,
}

const DONE: Wording = Wording {
    imported: "Imported:",
    renamed: "Renamed:",
    removed: "Removed:",
    skipped: "Left out:",
    next_step: "`chat import claim` lists the imported people, and `chat import claim --links` makes the links by which they get in.",
};

const DRY_RUN: Wording = Wording {
    imported: "Will be imported:",
    renamed: "Will be renamed:",
    removed: "Will be removed:",
    skipped: "Will be left out:",
    next_step: "Nothing was stored. Import without --dry-run, then hand people to their owners with `chat import claim`.",
};

pub(super) fn format(history: &ImportedHistory, counts: &UploadCounts, dry_run: bool) -> String {
    let wording = if dry_run { DRY_RUN } else { DONE };
    let renamed = [counts.report.renamed.as_slice(), &history.renamed].concat();
    let sections = [
        section(wording.imported, &imported_lines(history, counts)),
        section(wording.renamed, &renamed_lines(&renamed)),
        section(wording.removed, &counts.report.removals),
        section(wording.skipped, &skipped_lines(history, counts)),
        section(
            "Imported before, but not in these files. This stays until you delete it, or undo its run (`chat import list`):",
            &counts.report.vanished,
        ),
        section(
            "Notes:",
            &[history.notes.as_slice(), &counts.report.notes].concat(),
        ),
    ];
    let undo = counts
        .run
        .iter()
        .map(|run| format!("`chat import undo {run}` takes this run out again."));
    let closing: Vec<String> = advice(history)
        .into_iter()
        .chain(undo)
        .chain([wording.next_step.to_owned()])
        .collect();
    format!("{}{}\n", sections.concat(), closing.join("\n"))
}

/// Explains why files without any usable message cannot be imported.
pub(super) fn nothing_found(history: &ImportedHistory) -> String {
    let skipped = skipped_lines(history, &UploadCounts::default());
    let mut text = "the files have no message that can be imported".to_owned();
    if !skipped.is_empty() {
        text += &format!("; left out: {}", skipped.join("; "));
    }
    if history.skipped.counts.contains_key(&Skipped::OtherLogs) {
        text += ". Only logs with a #channel in their name or folder come, because others may be private";
    }
    if let Some(advice) = advice(history) {
        text += &format!(". {}", advice.trim_end_matches('.'));
    }
    clean(&text, false)
}

/// Returns an error if the files have more that was not understood than messages. The node has left out `future` messages
/// because of their dates.
pub(super) fn check_understood(history: &ImportedHistory, future: usize) -> Result<(), String> {
    let understood = history.posts.entries.len().saturating_sub(future);
    let lost = history.skipped.not_understood() + future;
    if lost > understood {
        Err(format!(
            "only {understood} of {} messages and lines were understood; the summary says why",
            understood + lost
        ))
    } else {
        Ok(())
    }
}

pub(super) fn check_downloaded(history: &ImportedHistory) -> Result<(), String> {
    match history.skipped.counts.get(&Skipped::FailedDownloads) {
        Some(count) => Err(format!(
            "downloads have failed ({count}); the summary says why, and the same command continues them"
        )),
        None => Ok(()),
    }
}

fn advice(history: &ImportedHistory) -> Option<String> {
    let advice =
        "If unpacking has garbled the names of folders, import the ZIP file as it was exported.";
    let has_unlisted = history
        .skipped
        .has_place_beyond_ascii(Skipped::UnlistedMessages);
    has_unlisted.then(|| advice.to_owned())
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
    let new_and_known =
        |counts: ImportCounts| format!("{} new, {} already here", counts.new, counts.known);
    let mut lines = room_lines(history, counts);
    lines.extend([
        format!("people: {}", new_and_known(counts.people)),
        format!("messages: {}", new_and_known(counts.messages)),
        format!("reactions to these: {}", counts.reactions),
        format!("edits of these: {}", counts.edits),
    ]);
    let further = [
        ("new pins", counts.report.pins),
        ("rooms that get archived", counts.report.archived),
        (
            if counts.report.renamed.is_empty() {
                "earlier messages that get their files"
            } else {
                "earlier messages that get their files, or new names in mentions"
            },
            counts.report.completed,
        ),
    ];
    let further = further.into_iter().filter(|(_, count)| *count > 0);
    lines.extend(further.map(|(what, count)| format!("{what}: {count}")));
    lines
}

/// Private rooms are only counted, because their names can be confidential.
fn room_lines(history: &ImportedHistory, counts: &UploadCounts) -> Vec<String> {
    let mut open = Vec::new();
    let mut private = 0_usize;
    let mut direct = 0;
    for room in &counts.rooms {
        match room {
            RoomKey::Room(name) if name.is_of_private_room() => private += 1,
            RoomKey::Room(name) => {
                open.push(history.shown_names.get(name).unwrap_or(name).as_str())
            }
            RoomKey::Direct(..) => direct += 1,
        }
    }
    let open = match open.len() {
        0 => "0".to_owned(),
        count => format!("{count} ({})", open.join(", ")),
    };
    vec![
        format!("open rooms: {open}"),
        format!(
            "private rooms: {}",
            private.saturating_sub(counts.report.conversations)
        ),
        format!(
            "conversations of three or more: {}",
            counts.report.conversations
        ),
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

fn skipped_lines(history: &ImportedHistory, counts: &UploadCounts) -> Vec<String> {
    let messages = counts.messages;
    let by_node = [
        (
            "messages older than their room keeps them",
            messages.expired,
        ),
        ("messages dated in the future", messages.future),
        (
            "edits and topics that people have replaced here",
            counts.report.overruled,
        ),
    ];
    by_node
        .into_iter()
        .filter(|(_, count)| *count > 0)
        .map(|(what, count)| format!("{what}: {count}"))
        .chain(history.skipped.lines())
        .collect()
}
