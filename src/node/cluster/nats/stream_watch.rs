//! The task that looks after the stream. It checks the stream regularly, creates it again if it was deleted, and finds
//! events in it whose node is not running.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;

use super::intake::Intake;
use super::parts::{EngineParts, StreamState};
use super::stream::StreamProblem;
use super::subjects;
use crate::protocol::{Origin, Seq};

/// Pause between two checks of a stream that works.
const CHECK_INTERVAL: Duration = Duration::from_secs(3);

/// Pause between two checks of a stream that does not work.
const RETRY_INTERVAL: Duration = Duration::from_millis(500);

/// What the node knows about one subject of the stream.
struct SubjectEnd {
    /// The subject's number of messages when the node read the last one.
    messages: usize,
    /// The last event in that message; `None` if the node cannot read it.
    last: Option<(Origin, Seq)>,
}

pub async fn run(parts: Arc<EngineParts>, intake: Arc<Intake>, state: watch::Sender<StreamState>) {
    let mut ends = BTreeMap::new();
    loop {
        let works = state.borrow().is_ok();
        if works && let Err(error) = find_events(&parts, &intake, &mut ends).await {
            tracing::debug!(%error, "cannot list the subjects of the stream");
        }
        tokio::time::sleep(if works {
            CHECK_INTERVAL
        } else {
            RETRY_INTERVAL
        })
        .await;
        let checked = parts.stream.check().await;
        match (&*state.borrow(), &checked) {
            (Err(_), Ok(_)) => tracing::info!("the NATS stream is available"),
            (Ok(_), Err(problem)) => tracing::warn!("{problem}"),
            (Err(old), Err(new @ StreamProblem::Misconfigured(_))) if old != new => {
                tracing::warn!("{new}")
            }
            (Ok(_), Ok(_)) | (Err(_), Err(_)) => {}
        }
        state.send_modify(|state| *state = checked);
    }
}

/// Tells the intake how far the logs in the stream go. Skips the logs of linked nodes, which announce their events
/// themselves.
async fn find_events(
    parts: &EngineParts,
    intake: &Arc<Intake>,
    ends: &mut BTreeMap<String, SubjectEnd>,
) -> Result<(), StreamProblem> {
    let mut subjects = parts.stream.subjects().await?;
    for origin in parts
        .holdings
        .peer_origins()
        .iter()
        .chain([&parts.node.origin()])
    {
        subjects.remove(&subjects::kept_events(origin));
    }
    ends.retain(|subject, end| subjects.get(subject) == Some(&end.messages));
    for (subject, messages) in subjects {
        if !ends.contains_key(&subject) {
            let last = parts.stream.last_batch(&subject).await?;
            let last = last.map(|batch| (batch.origin().clone(), batch.last()));
            ends.insert(subject.clone(), SubjectEnd { messages, last });
        }
        if let Some((origin, seq)) = &ends[&subject].last {
            intake.want(origin, *seq);
        }
    }
    Ok(())
}
