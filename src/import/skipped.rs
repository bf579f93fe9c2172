//! Counts what cannot be imported, by reason.

use std::collections::BTreeMap;

/// Maximum places that are named for one reason.
const PLACES_MAX: usize = 5;

/// The kinds of things that cannot be imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Skipped {
    UnlistedMessages,
    OneSidedMessages,
    UndatedMessages,
    UnknownMessages,
    UnknownLines,
    Characters,
    EmptyMessages,
    DeletedMessages,
    FormerTexts,
    Notices,
    UnclearActions,
    Threads,
    Reactions,
    Attachments,
    MissingFiles,
    DamagedFiles,
    LargeFiles,
    LinkedFiles,
    GoneFiles,
    FailedDownloads,
    UnnamedFolder,
    LinkPreviews,
    Documents,
    LongTopics,
    LongNames,
    Addresses,
    EmptyRooms,
    OtherLogs,
    OtherFiles,
    Links,
}

#[derive(Default)]
pub(super) struct SkippedCounts {
    pub counts: BTreeMap<Skipped, usize>,
    /// The first places of each kind. One more than are named shows that there are others.
    places: BTreeMap<Skipped, Vec<String>>,
}

impl SkippedCounts {
    pub(super) fn add(&mut self, what: Skipped, count: usize) {
        if count > 0 {
            let total = self.counts.entry(what).or_default();
            *total = total.saturating_add(count);
        }
    }

    /// Also remembers where to look, such as a file or a line.
    pub(super) fn add_at(&mut self, what: Skipped, count: usize, place: impl FnOnce() -> String) {
        self.add(what, count);
        let places = self.places.entry(what).or_default();
        if count > 0 && places.len() <= PLACES_MAX {
            let place = place();
            if !places.contains(&place) {
                places.push(place);
            }
        }
    }

    /// Returns the number of lines and messages that may be people's words, but were not understood.
    pub(super) fn not_understood(&self) -> usize {
        let kinds = [
            Skipped::UnlistedMessages,
            Skipped::UndatedMessages,
            Skipped::UnknownMessages,
            Skipped::UnknownLines,
            Skipped::EmptyMessages,
        ];
        kinds.iter().filter_map(|kind| self.counts.get(kind)).sum()
    }

    pub(super) fn has_place_beyond_ascii(&self, what: Skipped) -> bool {
        let mut places = self.places.get(&what).into_iter().flatten();
        places.any(|place| !place.is_ascii())
    }

    pub(super) fn lines(&self) -> Vec<String> {
        let line = |(what, count): (&Skipped, &usize)| {
            let mut places = self.places.get(what).cloned().unwrap_or_default();
            if let Some(more) = places.get_mut(PLACES_MAX) {
                *more = "and more".to_owned();
            }
            if places.is_empty() {
                format!("{}: {count}", what.description())
            } else {
                format!("{}: {count} ({})", what.description(), places.join("; "))
            }
        };
        self.counts.iter().map(line).collect()
    }
}

impl Skipped {
    fn description(self) -> &'static str {
        match self {
            Skipped::UnlistedMessages => {
                "messages of rooms that the export does not list clearly as open or private"
            }
            Skipped::OneSidedMessages => {
                "direct messages of conversations without exactly two writers"
            }
            Skipped::UndatedMessages => "messages without a date",
            Skipped::UnknownMessages => "messages of an unknown kind",
            Skipped::UnknownLines => "lines in an unknown format",
            Skipped::Characters => {
                "characters that are not valid in the encoding (their lines come, with � in their place)"
            }
            Skipped::EmptyMessages => "messages without visible text",
            Skipped::DeletedMessages => "deleted messages",
            Skipped::FormerTexts => "records of edits (the last text comes)",
            Skipped::Notices => "notices, such as of joining and leaving",
            Skipped::UnclearActions => "lines of a translated HexChat that are notices or /me",
            Skipped::Threads => "links from replies to a missing message (the replies come)",
            Skipped::Reactions => "reactions without a valid emoji or a named person",
            Skipped::Attachments => "attached files (their names come)",
            Skipped::MissingFiles => "attached files that the export lacks (their names come)",
            Skipped::DamagedFiles => {
                "attached files whose copy is cut, or is Slack's sign-in page (their names come, and an earlier import may have stored the same bad copy; a new export or --download DIR fixes both)"
            }
            Skipped::LargeFiles => "attached files above the node's --file-max (their names come)",
            Skipped::LinkPreviews => "link previews (the links come)",
            Skipped::LinkedFiles => {
                "attached files that the export only links to (their names come; --download DIR fetches them)"
            }
            Skipped::GoneFiles => "attached files that the server no longer has (their names come)",
            Skipped::FailedDownloads => {
                "attached files whose download has failed (their names come)"
            }
            Skipped::UnnamedFolder => {
                "attached files (their links come; --files DIR brings those that chat export --files has saved)"
            }
            Skipped::LongNames => "ends of full names that are too long",
            Skipped::Addresses => "e-mail addresses that are not valid",
            Skipped::Documents => "canvases, lists and transcripts of huddles",
            Skipped::LongTopics => "ends of topics that are too long",
            Skipped::EmptyRooms => "rooms without messages",
            Skipped::OtherLogs => {
                "files not named after a #channel, such as private queries and server logs"
            }
            Skipped::OtherFiles => "files that are no part of an export",
            Skipped::Links => "symbolic links that were not followed",
        }
    }
}
