//! `chat ask`: asks people a question, and turns their answer into an exit code. [`question`] has the rules.

mod nonce;
pub(super) mod question;
mod status;
pub(super) mod waiting;

use std::io::stdout;
use std::os::unix::process::parent_id;
use std::time::Duration;

use chat_protocol::text::clean_to_edit;
use chat_protocol::times::parse_seconds;
use chat_protocol::{MessageId, RoomRef};
use clap::Args;
use rustix::fs::{FileType, fstat};
use serde_json::json;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use self::question::{Kind, Question};
use self::waiting::{Outcome, Verdict};
use crate::cli::connection::context::Context;
use crate::cli::connection::requests::parse_message;
use crate::cli::connection::trial_check::check_not_meant_for_team;
use crate::cli::output::message_format::escape_json;
use crate::cli::process::exit_error::{ExitError, failure, print_notice, print_output};
use crate::cli::reading::options::AppToken;
use crate::cli::settings::value_parsers::room;

const PROGRAM: &str = "chat ask";

/// A year. A longer timeout is a typo.
const TIMEOUT_SECONDS_MAX: i64 = 366 * 86_400;

/// This is much shorter than the time between two readings of the answer.
const PARENT_POLL: Duration = Duration::from_millis(50);

const EXAMPLES: &str = "Examples:
  chat ask ops 'Restart db2?' --to oncall && restart
  chat ask ops 'Which version goes out?' --to ann,bo --text --timeout 10m
  chat ask --resume k7q2m4zt5a3c.ask-1-3f9a01c47e5b-8JQ2M4ZT5A3C && restart";

/// Ask people for approval, and wait for their answer
///
/// The exit code is 0 only after a 👍 by somebody in --to. It is 1 after a 👎, which wins, after the timeout, or if the question
/// is edited or deleted. Your own account, apps, guests and banned people cannot answer.
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    /// The room; `@name` asks that person directly
    #[arg(value_parser = room, required_unless_present = "resume")]
    room: Option<RoomRef>,
    /// The question, in Markdown
    #[arg(required_unless_present = "resume")]
    question: Option<String>,
    /// The people and groups who may answer. A group means its members at the time of asking
    #[arg(long, value_name = "NAME,…", value_delimiter = ',')]
    to: Vec<String>,
    /// Wait for a reply in the thread, and print it. This is no approval: the exit code is 0 also for a "no"
    #[arg(long)]
    text: bool,
    /// How long to wait, such as 90s or 30m
    #[arg(long, value_name = "DURATION", default_value = "1h", value_parser = timeout)]
    timeout: Duration,
    /// Wait again for your own question, whose answer may have come meanwhile. An approval counts only once, so all nodes must be up
    #[arg(long, value_name = "LINK | ID", value_parser = parse_message, conflicts_with_all = ["room", "question"])]
    resume: Option<MessageId>,
    #[command(flatten)]
    app: AppToken,
}

pub(super) async fn run(context: &Context, asked: Arguments) -> Result<(), ExitError> {
    let parent = parent_id();
    let script = &mut asked.app.connect(PROGRAM, context).await?;
    let kind = if asked.text {
        Kind::Text
    } else {
        Kind::Approval
    };
    if kind == Kind::Approval && !is_output_a_file() {
        tokio::spawn(stop_when_orphaned(parent, script.stop.clone()));
    }
    let mut warn = |warning: String| print_notice(PROGRAM, &warning);
    let question = match (&asked.resume, &asked.room, &asked.question) {
        (Some(id), ..) => Question::resume(script, id, &asked.to).await?,
        (None, Some(room), Some(text)) => {
            check_not_meant_for_team(script, &context.settings.person).await?;
            Question::post(script, room, text, &asked.to, kind, &mut warn).await?
        }
        (None, ..) => unreachable!("the parser requires both without --resume"),
    };
    // Otherwise any reply would give the exit code of an approval.
    if question.kind != kind {
        return Err(failure(
            "resume a question as it was asked: with --text, or without",
        ));
    }
    let link = question.link(script).await;
    warn(format!("waiting for {}: {link}", question.names()));
    let deadline = Instant::now() + asked.timeout;
    let outcome = question.await_outcome(script, deadline).await?;
    print_output(&if context.options.json {
        to_json(&question, &outcome)
    } else {
        to_text(&outcome)
    })?;
    match outcome.verdict {
        Verdict::Approved => Ok(()),
        Verdict::Replied => {
            warn(outcome.summary());
            Ok(())
        }
        Verdict::Refused => Err(ExitError::Quietly),
        Verdict::Unanswered => {
            question.report_end_of_waiting(script).await;
            let advice = question.resume_advice();
            Err(failure(format!("no answer in time; {advice}")))
        }
    }
}

/// Somebody can read a file after the calling script has exited.
fn is_output_a_file() -> bool {
    fstat(stdout()).is_ok_and(|file| FileType::from_raw_mode(file.st_mode) == FileType::RegularFile)
}

/// An approval is an exit code, which nobody gets once the calling script has exited.
async fn stop_when_orphaned(parent: u32, stop: CancellationToken) {
    while parent_id() == parent {
        sleep(PARENT_POLL).await;
    }
    print_notice(
        PROGRAM,
        "the calling script has exited; to wait in the background, redirect the output to a file",
    );
    stop.cancel();
}

/// The answer to `--text` stands alone, so that a script can use it.
fn to_text(outcome: &Outcome) -> String {
    if let (Verdict::Replied, Some(first)) = (outcome.verdict, outcome.replies.first()) {
        return clean_to_edit(first.text.as_deref().unwrap_or_default()) + "\n";
    }
    outcome.transcript()
}

fn to_json(question: &Question, outcome: &Outcome) -> String {
    let answer = match outcome.verdict {
        Verdict::Approved => "approved",
        Verdict::Refused => "refused",
        Verdict::Replied => "replied",
        Verdict::Unanswered => "timeout",
    };
    let replies = outcome
        .replies
        .iter()
        .map(|reply| json!({"from": reply.from, "text": reply.text}));
    let result = json!({"id": question.id, "answer": answer, "by": outcome.by, "replies": Vec::from_iter(replies)});
    escape_json(&result.to_string()) + "\n"
}

fn timeout(typed: &str) -> Result<Duration, String> {
    let seconds =
        parse_seconds(typed).filter(|seconds| (1..=TIMEOUT_SECONDS_MAX).contains(seconds));
    let seconds = seconds.ok_or("write a time with its unit, such as 90s, 30m or 2h")?;
    Ok(Duration::from_secs(seconds.unsigned_abs()))
}
