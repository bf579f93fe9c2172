//! The last line of a question, which says how to answer it, or that it has ended.
//!
//! An edit of a question cancels it, but the runs edit this line themselves. So before its first edit, a run writes a
//! reply whose nonce has a checksum of the wording above the line. An edited question counts only with such a reply.

use chat_protocol::outgoing_text::messages;
use chat_protocol::server::Message;
use chat_protocol::{Nonce, Text};

use super::nonce;
use super::question::Kind;
use crate::cli::process::exit_error::{ExitError, failure};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Status {
    Waiting(Kind),
    /// No run waits, but a later one can resume the question.
    Stopped,
    Approved,
    Refused,
    /// Somebody has replied to a question for a text.
    Answered,
    Edited,
    /// An answer was given, but the run may not have used it.
    Void,
}

/// The reason why no answer to a question counts any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Closed {
    Deleted,
    Edited,
    Used,
}

impl Status {
    const ALL: [Status; 8] = [
        Status::Waiting(Kind::Approval),
        Status::Waiting(Kind::Text),
        Status::Stopped,
        Status::Approved,
        Status::Refused,
        Status::Answered,
        Status::Edited,
        Status::Void,
    ];

    /// Returns the text of a question with this status. It is `None` if that does not fit into one message.
    pub(super) fn below(self, wording: &str) -> Option<Text> {
        let [text] = messages(&(wording.to_owned() + &self.ending()))
            .try_into()
            .ok()?;
        Some(text)
    }

    /// Returns whether a question with this wording has room for every status.
    pub(super) fn all_fit_below(wording: &str) -> bool {
        Status::ALL
            .iter()
            .all(|status| status.below(wording).is_some())
    }

    /// Returns a question's wording, and its status unless an edit has removed that line.
    pub(super) fn split(text: &str) -> (&str, Option<Status>) {
        let found = Status::ALL
            .into_iter()
            .find_map(|status| Some((text.strip_suffix(&status.ending())?, Some(status))));
        found.unwrap_or((text, None))
    }

    /// Stored questions have these sentences, so a changed one must still be read.
    fn ending(self) -> String {
        let sentence = match self {
            Status::Waiting(Kind::Approval) => {
                "To approve or refuse, choose one of the two reactions."
            }
            Status::Waiting(Kind::Text) => "To answer, reply in the thread.",
            Status::Stopped => "Ended: the script has stopped waiting for an answer.",
            Status::Approved => "Ended: approved.",
            Status::Refused => "Ended: refused.",
            Status::Answered => "Ended: answered in the thread.",
            Status::Edited => "Ended: the question was edited.",
            Status::Void => "Ended: no answer counts any more.",
        };
        format!("\n\n_{sentence}_")
    }
}

impl Closed {
    pub(super) fn error(self) -> ExitError {
        failure(match self {
            Closed::Deleted => "the question was deleted",
            Closed::Edited => "the question was edited, so no answer counts for it; ask again",
            Closed::Used => {
                "the answer to this question was reported already, and counts only once; ask again"
            }
        })
    }
}

/// Fails unless an answer to the question with this `wording` can still count.
pub(super) fn check_open(
    question: &Message,
    thread: &[Message],
    wording: &str,
) -> Result<(), Closed> {
    if question.deleted {
        return Err(Closed::Deleted);
    }
    let (shown, status) = Status::split(question.text.as_deref().unwrap_or_default());
    let own_nonces = || {
        let own = thread.iter().filter(|reply| reply.uid == question.uid);
        own.map(|reply| &reply.nonce)
    };
    if own_nonces().any(|nonce| nonce::is_of_decision(nonce, &question.nonce)) {
        return Err(Closed::Used);
    }
    if question.edited.is_none() {
        return Ok(());
    }
    let confirms_wording = |nonce: &Nonce| nonce::is_of_note(nonce, &question.nonce, wording);
    match status {
        // A moderator can delete the reply with the decision, but cannot edit the question.
        Some(Status::Approved | Status::Refused | Status::Void) => Err(Closed::Used),
        Some(Status::Waiting(_) | Status::Stopped | Status::Answered)
            if shown == wording && own_nonces().any(confirms_wording) =>
        {
            Ok(())
        }
        _ => Err(Closed::Edited),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const WORDING: &str = "@bo Restart db2?";
    const OTHER_WORDING: &str = "@bo Lunch at noon?";

    fn message(uid: &str, nonce: &str, text: &str) -> Message {
        let message = json!({
            "room": "ops", "id": format!("{uid}.{nonce}"), "from": "deploy", "uid": uid, "ts": 1, "origin": "n1-a",
            "seq": 1, "text": text, "nonce": nonce, "edited": 2,
        });
        serde_json::from_value(message).unwrap()
    }

    /// Checks an edited question as a resumed run does, whose only source of the wording is the question itself.
    fn check(wording: &str, status: Status, author_of_note: &str) -> Result<(), Closed> {
        let question = message("aaaa", "q", status.below(wording).unwrap().as_str());
        let note = nonce::of_note(&question.nonce, "late", WORDING);
        let thread = [message(author_of_note, note.as_str(), "stopped")];
        check_open(&question, &thread, wording)
    }

    #[test]
    fn every_status_is_read_as_it_was_written() {
        for status in Status::ALL {
            let text = status.below(WORDING).unwrap();
            assert_eq!(Status::split(text.as_str()), (WORDING, Some(status)));
        }
        assert_eq!(Status::split(WORDING), (WORDING, None));
    }

    #[test]
    fn an_edited_question_counts_only_with_the_wording_that_its_asker_has_confirmed() {
        assert_eq!(check(WORDING, Status::Stopped, "aaaa"), Ok(()));
        assert_eq!(check(WORDING, Status::Stopped, "bbbb"), Err(Closed::Edited));
        assert_eq!(
            check(OTHER_WORDING, Status::Stopped, "aaaa"),
            Err(Closed::Edited)
        );
    }

    #[test]
    fn a_final_status_closes_a_question_without_the_reply_about_it() {
        for status in [Status::Approved, Status::Refused, Status::Void] {
            assert_eq!(check(WORDING, status, "aaaa"), Err(Closed::Used));
        }
        assert_eq!(check(WORDING, Status::Edited, "aaaa"), Err(Closed::Edited));
    }
}
