//! Waits for the answer to a question, and replies with the outcome.

use std::time::Duration;

use chat_protocol::accounts::UserRef;
use chat_protocol::requests::Reaction;
use chat_protocol::server::Message;
use chat_protocol::{ClientFrame, ErrorCode, MessageId, Nonce, Refusal, RoomRef, Text, request};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::nonce;
use super::question::{APPROVE, Kind, Question, REFUSE};
use super::status::{self, Closed, Status};
use crate::cli::commands::send;
use crate::cli::connection::asking::{Ask, Asked};
use crate::cli::connection::requests::{ask_patiently, enter, explain};
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::reading::printed_text;

const IN_DOUBT: &str = "cannot tell whether the approval was used, because";
pub(super) const NO_NODE: &str = "no node answers any more";

/// Reading again needs no record of the events that a failover has skipped.
const READ_INTERVAL: Duration = Duration::from_millis(500);

/// The time for a reply or a status that decides nothing, and for the last reading of a thread.
const NOTE_TIMEOUT: Duration = Duration::from_secs(3);

/// A node waits some seconds for the others each time. The second attempt covers a node that was busy or restarting.
const SYNC_ATTEMPTS: usize = 2;

pub(crate) struct Outcome {
    pub verdict: Verdict,
    /// The names of the people who have given this answer.
    pub by: Vec<String>,
    /// The asked people's messages in the thread.
    pub replies: Vec<Message>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    Approved,
    Refused,
    /// Somebody has answered a question for a text.
    Replied,
    Unanswered,
}

/// The state of a question for which an answer can still count.
struct Reading {
    outcome: Outcome,
    /// Whether the question tells people how to answer.
    shows_waiting: bool,
}

impl Question {
    /// Waits for an answer until the deadline, and shows it in the question and its thread. If the script is stopped or
    /// fails meanwhile, they say that instead.
    pub(crate) async fn await_outcome(
        &self,
        script: &mut ScriptClient,
        deadline: Instant,
    ) -> Result<Outcome, ExitError> {
        let waited = self.wait(script, deadline).await;
        self.check_not_interrupted(script).await?;
        if waited.is_err() {
            self.report_end_of_waiting(script).await;
        }
        let outcome = waited?;
        match outcome.verdict {
            Verdict::Approved | Verdict::Refused => self.report_decision(script, &outcome).await?,
            Verdict::Replied => {
                self.pause(script, Status::Answered, "read", &outcome.summary())
                    .await
            }
            Verdict::Unanswered => {}
        }
        Ok(outcome)
    }

    /// Tells the asked people that an answer would come too late, unless the sender resumes.
    pub(crate) async fn report_end_of_waiting(&self, script: &mut ScriptClient) {
        // The status must not replace that of a run which has used an answer meanwhile.
        let Ok(Ok(Some(_))) = timeout(NOTE_TIMEOUT, self.read_answer(script)).await else {
            return;
        };
        let text = "The script has stopped waiting. An answer now counts only if it is resumed.";
        self.pause(script, Status::Stopped, "late", text).await;
    }

    /// Like [`Question::report_end_of_waiting`], on another connection than the one that has waited.
    pub(crate) async fn abandon(&self, script: &mut ScriptClient) -> Result<(), ExitError> {
        enter(script, &self.room).await?;
        self.report_end_of_waiting(script).await;
        Ok(())
    }

    pub(crate) fn resume_advice(&self) -> String {
        format!(
            "to wait again, replace the room and the question with --resume {}",
            self.id
        )
    }

    pub(super) async fn check_not_interrupted(
        &self,
        script: &mut ScriptClient,
    ) -> Result<(), ExitError> {
        if !script.take_interruption() {
            return Ok(());
        }
        self.report_end_of_waiting(script).await;
        Err(failure(format!("interrupted; {}", self.resume_advice())))
    }

    async fn wait(
        &self,
        script: &mut ScriptClient,
        deadline: Instant,
    ) -> Result<Outcome, ExitError> {
        let mut outcome = Outcome {
            verdict: Verdict::Unanswered,
            by: Vec::new(),
            replies: Vec::new(),
        };
        while outcome.verdict == Verdict::Unanswered && Instant::now() < deadline {
            let Ok(read) = timeout_at(deadline + NOTE_TIMEOUT, self.read_answer(script)).await
            else {
                break;
            };
            if let Some(reading) = read? {
                outcome = reading.outcome;
                if outcome.verdict == Verdict::Unanswered && !reading.shows_waiting {
                    let changes = self.changes_to(Status::Waiting(self.kind), &self.wording);
                    self.show(script, changes).await;
                }
            }
            if outcome.verdict == Verdict::Approved && self.may_be_used {
                outcome = self.read_again_after_sync(script).await?;
            }
            if outcome.verdict == Verdict::Unanswered {
                sleep(READ_INTERVAL).await;
            }
        }
        Ok(outcome)
    }

    /// Another run may have used the approval at any node. A failure here leaves the approval for a later run.
    async fn read_again_after_sync(&self, script: &mut ScriptClient) -> Result<Outcome, ExitError> {
        let in_doubt = |why: &str| failure(format!("{IN_DOUBT} {why}; resume later, or ask again"));
        match sync_nodes(script, &self.id).await? {
            Ok(()) => {}
            Err(refusal) if refusal.code == ErrorCode::Forbidden => {
                return Err(failure(format!(
                    "{IN_DOUBT} {}; ask again",
                    refusal.message
                )));
            }
            Err(refusal) => return Err(in_doubt(&refusal.message)),
        }
        match timeout(send::SEND_TIMEOUT, self.read_answer(script)).await {
            Ok(read) => read?
                .map(|reading| reading.outcome)
                .ok_or_else(|| in_doubt("this node lacks the question")),
            Err(_) => Err(in_doubt(NO_NODE)),
        }
    }

    /// Returns `None` if this node cannot tell.
    async fn read_answer(&self, script: &mut ScriptClient) -> Result<Option<Reading>, ExitError> {
        // The reactions come first, so that an edit which precedes one of them is seen.
        let users = self
            .people
            .iter()
            .map(|person| UserRef::Uid(person.uid.clone()))
            .collect();
        let asked = request::Reactions {
            id: self.id.clone(),
            users,
        };
        let reactions = match ask_patiently(script, asked).await? {
            // After a failover, the node may not have the question yet.
            Err(refusal) if refusal.code == ErrorCode::NoSuchMessage => return Ok(None),
            answer => answer.map_err(explain)?.reactions,
        };
        let is_own = |reaction: &Reaction| reaction.user.uid == self.id.uid();
        let (offered, reactions): (Vec<_>, Vec<_>) = reactions.into_iter().partition(is_own);
        let thread = read_thread(script, &self.room, &self.id).await?;
        let Some(question) = thread.iter().find(|message| message.id == self.id) else {
            return Ok(None);
        };
        if let Err(closed) = status::check_open(question, &thread, &self.wording) {
            self.report_closed(script, question, closed).await;
            return Err(closed.error());
        }
        // Without the edit of its status, only the missing reactions may show that a run has used the answer.
        let lacks_offer = self.kind == Kind::Approval && offered.is_empty();
        if lacks_offer && self.may_be_used && question.edited.is_none() {
            return Err(Closed::Used.error());
        }
        let (_, status) = Status::split(question.text.as_deref().unwrap_or_default());
        let shows_waiting = question.edited.is_none() || status == Some(Status::Waiting(self.kind));
        let mut replies = thread;
        replies.retain(|reply| {
            !reply.deleted && self.people.iter().any(|person| person.uid == reply.uid)
        });
        let (verdict, by) = match (self.kind, replies.first()) {
            (Kind::Approval, _) => verdict_of(&reactions),
            (Kind::Text, Some(first)) => (Verdict::Replied, vec![first.from.clone()]),
            (Kind::Text, None) => (Verdict::Unanswered, Vec::new()),
        };
        let outcome = Outcome {
            verdict,
            by,
            replies,
        };
        Ok(Some(Reading {
            outcome,
            shows_waiting,
        }))
    }

    /// Ends a question that still looks open, although no answer counts for it.
    async fn report_closed(&self, script: &mut ScriptClient, question: &Message, closed: Closed) {
        let ended = match closed {
            Closed::Deleted => return,
            Closed::Used => Status::Void,
            Closed::Edited => {
                let text = "The question was edited, so no answer counts.";
                self.note(script, "edit", text).await;
                Status::Edited
            }
        };
        let changes = match Status::split(question.text.as_deref().unwrap_or_default()) {
            (wording, Some(Status::Waiting(_))) => self.changes_to(ended, wording),
            (_, Some(_)) => return,
            (_, None) => self.offered_answers(false),
        };
        self.show(script, changes).await;
    }

    /// Returns the nonces of the replies that have reported an approval or a refusal.
    fn decisions<'a>(&'a self, thread: &'a [Message]) -> impl Iterator<Item = &'a Nonce> {
        let own = thread.iter().filter(|reply| reply.uid == self.id.uid());
        own.map(|reply| &reply.nonce)
            .filter(|nonce| nonce::is_of_decision(nonce, &self.id.nonce()))
    }

    /// An approval must not be used unless this succeeds.
    async fn report_decision(
        &self,
        script: &mut ScriptClient,
        outcome: &Outcome,
    ) -> Result<(), ExitError> {
        let mut is_only_run = self.claim_decision(script, outcome).await;
        if script.take_interruption() {
            is_only_run = Err(failure(
                "interrupted, so the answer was not used; ask again",
            ));
        }
        match is_only_run {
            Ok(true) => Ok(()),
            Ok(false) => {
                let text =
                    "Several runs have waited for this answer. At most one of them has used it.";
                self.note(script, "race", text).await;
                Err(Closed::Used.error())
            }
            Err(error) => {
                let text =
                    "The script has stopped before it could use this answer. It has to ask again.";
                self.note(script, "lost", text).await;
                self.show(script, self.changes_to(Status::Void, &self.wording))
                    .await;
                Err(error)
            }
        }
    }

    /// Replies with the outcome, and returns whether no other run has. If two runs reply at the same time, at least one
    /// sees the other's reply afterwards.
    async fn claim_decision(
        &self,
        script: &mut ScriptClient,
        outcome: &Outcome,
    ) -> Result<bool, ExitError> {
        let unused =
            |why: &str| failure(format!("the answer was not used, because {why}; ask again"));
        let status = if outcome.verdict == Verdict::Approved {
            Status::Approved
        } else {
            Status::Refused
        };
        // These are stored before the reply. A moderator can delete the reply, but cannot undo them.
        for change in self.changes_to(status, &self.wording) {
            script.client.write(change).map_err(failure)?;
        }
        let own = nonce::of_decision(&self.id.nonce());
        self.reply(script, own.clone(), &outcome.summary()).await?;
        if outcome.verdict == Verdict::Approved && self.may_be_used {
            sync_nodes(script, &self.id)
                .await?
                .map_err(|refusal| unused(&refusal.message))?;
        }
        let thread = timeout(
            send::SEND_TIMEOUT,
            read_thread(script, &self.room, &self.id),
        )
        .await;
        let thread = thread.map_err(|_| unused(NO_NODE))??;
        Ok(!thread.is_empty() && self.decisions(&thread).all(|nonce| *nonce == own))
    }

    /// Shows a status from which a later run can resume. Without the note, that run would take the edit for a new wording.
    async fn pause(&self, script: &mut ScriptClient, status: Status, topic: &str, note: &str) {
        if self.note(script, topic, note).await {
            self.show(script, self.changes_to(status, &self.wording))
                .await;
        }
    }

    /// Stops at the first change that fails, because a question that has only lost its reactions counts as used.
    async fn show(&self, script: &mut ScriptClient, changes: Vec<ClientFrame>) {
        for change in changes {
            let stored = timeout(NOTE_TIMEOUT, send::store_change(script, change)).await;
            if !matches!(stored, Ok(Ok(()))) {
                return;
            }
        }
    }

    /// Returns whether the reply is stored.
    async fn note(&self, script: &mut ScriptClient, topic: &str, text: &str) -> bool {
        let nonce = nonce::of_note(&self.id.nonce(), topic, &self.wording);
        let stored = timeout(NOTE_TIMEOUT, self.reply(script, nonce, text)).await;
        matches!(stored, Ok(Ok(())))
    }

    async fn reply(
        &self,
        script: &mut ScriptClient,
        nonce: Nonce,
        text: &str,
    ) -> Result<(), ExitError> {
        let text = Text::parse(text).map_err(explain)?;
        send::store(script, &self.room, text, Some(nonce), Some(&self.id))
            .await
            .map(drop)
    }
}

impl Outcome {
    /// Returns the summary, and below it the replies, none of which can pass for a summary.
    pub(crate) fn transcript(&self) -> String {
        let line = |reply: &Message| format!("  {}: {}\n", reply.from, printed_text(reply));
        format!(
            "{}\n{}",
            self.summary(),
            String::from_iter(self.replies.iter().map(line))
        )
    }

    pub(crate) fn summary(&self) -> String {
        let by = self.by.join(", ");
        match self.verdict {
            Verdict::Approved => format!("Approved by {by}."),
            Verdict::Refused => format!("Refused by {by}."),
            Verdict::Replied => format!("Answered by {by}."),
            Verdict::Unanswered => "No answer.".to_owned(),
        }
    }
}

/// The thread is empty if this node lacks the question.
pub(super) async fn read_thread(
    script: &mut ScriptClient,
    room: &RoomRef,
    question: &MessageId,
) -> Result<Vec<Message>, ExitError> {
    let mut thread: Vec<Message> = Vec::new();
    loop {
        let asked = request::Thread {
            room: room.clone(),
            id: question.clone(),
            after: thread.last().map(|message| message.ts),
        };
        let page = match ask_patiently(script, asked).await? {
            Err(refusal) if refusal.code == ErrorCode::NoSuchMessage => return Ok(Vec::new()),
            page => page.map_err(explain)?,
        };
        thread.extend(page.messages);
        if !page.more {
            return Ok(thread);
        }
    }
}

/// Waits until the node has the replies that all other nodes have, and they have its own. The inner error says why not.
async fn sync_nodes(script: &mut ScriptClient, question: &MessageId) -> Asked<()> {
    let mut failed = Refusal::new(ErrorCode::Unavailable, NO_NODE);
    for _ in 0..SYNC_ATTEMPTS {
        let id = question.clone();
        let Ok(answer) = timeout(send::SEND_TIMEOUT, script.ask(request::SyncNodes { id })).await
        else {
            break;
        };
        match answer? {
            Ok(_) => return Ok(Ok(())),
            Err(refusal) if refusal.code == ErrorCode::UnknownType => {
                let node = script.session().await?.1.node;
                let why = format!("{node} or its bridge is older than 0.8.0");
                return Ok(Err(Refusal::new(refusal.code, why)));
            }
            Err(refusal) => {
                sleep(Duration::from_millis(refusal.retry_after_ms.unwrap_or(0))).await;
                failed = refusal;
            }
        }
    }
    Ok(Err(failed))
}

/// 👎 wins over 👍.
fn verdict_of(reactions: &[Reaction]) -> (Verdict, Vec<String>) {
    let is_variant = |c: char| matches!(c, '\u{1f3fb}'..='\u{1f3ff}' | '\u{fe0f}');
    for (emoji, verdict) in [(REFUSE, Verdict::Refused), (APPROVE, Verdict::Approved)] {
        let given = reactions
            .iter()
            .filter(|reaction| reaction.emoji.trim_end_matches(is_variant) == emoji);
        let mut names = Vec::from_iter(given.map(|reaction| reaction.user.name.clone()));
        names.sort();
        names.dedup();
        if !names.is_empty() {
            return (verdict, names);
        }
    }
    (Verdict::Unanswered, Vec::new())
}
