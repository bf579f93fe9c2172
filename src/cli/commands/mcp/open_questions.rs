//! The questions that have had no answer yet, between an agent's calls of `ask` and `wait`.

use std::cell::RefCell;
use std::time::Duration;

use chat_protocol::MessageId;
use tokio::time::Instant;

use crate::cli::commands::ask::question::Question;

/// Each question has the time at which its last call has returned.
#[derive(Default)]
pub(super) struct OpenQuestions(RefCell<Vec<(Question, Instant)>>);

impl OpenQuestions {
    pub(super) fn insert(&self, question: Question) {
        self.0.borrow_mut().push((question, Instant::now()));
    }

    /// Takes the question out, so that only one call at a time continues it.
    pub(super) fn take(&self, id: &MessageId) -> Option<Question> {
        let mut open = self.0.borrow_mut();
        let at = open.iter().position(|(question, _)| question.id == *id)?;
        Some(open.remove(at).0)
    }

    /// Takes out the questions for which no call has waited for this long.
    pub(super) fn take_idle(&self, limit: Duration) -> Vec<Question> {
        let mut open = self.0.borrow_mut();
        let idle = open.extract_if(.., |(_, since)| since.elapsed() >= limit);
        idle.map(|(question, _)| question).collect()
    }
}
