//! Decides when this node sends a round of an urgent message. It does no I/O and reads no clock.
//!
//! It remembers what was sent and acknowledged, and the nodes tell each other that directly. So the rounds keep their
//! pace, and stop, whatever happens to a disk. The registers serve a node that restarts, and nodes of version 0.4.0.

#[cfg(test)]
mod simulation;

use std::collections::HashMap;

use chat_common::backoff::{ASKED_MAX, Backoff};
use chat_protocol::fact::targets::TargetId;
use chat_protocol::health::{PagedTarget, PagingNews};
use chat_protocol::requests::URGENT_ROUNDS;
use chat_protocol::{MessageId, Ts, Uid};

use super::{FailureKind, Waits};
use crate::clock::{AGREEMENT_US, unless_future};
use crate::rota::{Order, Rota, after};

#[derive(Default)]
pub(crate) struct Pager {
    messages: HashMap<MessageId, Paged>,
}

/// An urgent message for one target.
#[derive(Clone)]
pub(crate) struct Page {
    pub id: MessageId,
    pub since: Ts,
    pub target: TargetId,
    /// A mail comes only once.
    pub is_mail: bool,
}

#[derive(Default)]
struct Paged {
    known_since: Ts,
    /// The time of the last call of [`Pager::begin`].
    looked_at: Ts,
    /// An acknowledgement that this node's database may lack.
    acknowledged_by: Option<Uid>,
    is_resolved: bool,
    targets: HashMap<TargetId, Progress>,
}

#[derive(Default)]
struct Progress {
    by_all: PagedTarget,
    is_sending: bool,
    retry: Option<Retry>,
}

/// This node's failures in one round.
#[derive(Clone, Copy)]
struct Retry {
    round: u32,
    backoff: Backoff,
    at: Ts,
}

impl Pager {
    /// Takes what another node, the database or a request says.
    pub(crate) fn hear(&mut self, news: PagingNews, now: Ts) {
        let paged = self.entry(&news.id, now);
        paged.acknowledged_by = paged.acknowledged_by.take().or(news.acknowledged_by);
        paged.is_resolved |= news.is_resolved;
        for (target, heard) in news.paged {
            let known = &mut paged.targets.entry(target).or_default().by_all;
            known.rounds = known.rounds.max(heard.rounds);
            known.not_before = known
                .not_before
                .max(unless_future(heard.not_before, after(now, ASKED_MAX)));
        }
    }

    /// Returns all that this node remembers of the message.
    pub(crate) fn news(&self, id: &MessageId) -> PagingNews {
        let mut news = PagingNews::about(id);
        if let Some(paged) = self.messages.get(id) {
            (news.acknowledged_by, news.is_resolved) =
                (paged.acknowledged_by.clone(), paged.is_resolved);
            news.paged
                .extend(paged.targets.iter().map(|(id, it)| (id.clone(), it.by_all)));
        }
        news
    }

    /// From now on the database decides, so that removing the reaction opens the message again.
    pub(crate) fn acknowledgement_is_stored(&mut self, id: &MessageId) {
        if let Some(paged) = self.messages.get_mut(id) {
            paged.acknowledged_by = None;
        }
    }

    pub(crate) fn forget_before(&mut self, time: Ts) {
        self.messages.retain(|_, it| it.known_since >= time);
    }

    /// Returns the round that this node has to send now. The caller then reports by [`Pager::finish`].
    pub(crate) fn begin(&mut self, page: &Page, rota: &Rota, waits: Waits, now: Ts) -> Option<u32> {
        let paged = self.entry(&page.id, now);
        paged.follow_clock(now);
        let since = page.since;
        let round = round_at(since, waits, now)?;
        let is_over = paged.acknowledged_by.is_some() || paged.is_resolved;
        let progress = paged.targets.entry(page.target.clone()).or_default();
        let wanted = if page.is_mail { 1 } else { round + 1 };
        if is_over || progress.is_sending || progress.by_all.rounds >= wanted {
            return None;
        }
        let due = after(since, waits.urgent * round).max(progress.by_all.not_before);
        let first_turn = match rota.is_unchanged_since(since) {
            true => due,
            false => rota.first_turn(due, waits.turn),
        };
        progress.retry.take_if(|it| it.round != round);
        let retry_at = progress.retry.map_or(Ts(0), |it| it.at);
        progress.is_sending = rota
            .turns(Order::ByName, waits.turn)?
            .next(first_turn, retry_at)
            <= now;
        progress.is_sending.then_some(round)
    }

    /// Returns what the other nodes have to learn: a success, or a pause that the service has asked for.
    pub(crate) fn finish(
        &mut self,
        (page, round): (&Page, u32),
        result: Result<(), FailureKind>,
        waits: Waits,
        now: Ts,
    ) -> Option<PagedTarget> {
        let progress = self
            .messages
            .get_mut(&page.id)?
            .targets
            .get_mut(&page.target)?;
        progress.is_sending = false;
        let retry = progress.retry.get_or_insert(Retry {
            round,
            backoff: Backoff::new(waits.retry),
            at: Ts(0),
        });
        let pause = match result {
            Ok(()) => {
                progress.by_all.rounds = progress.by_all.rounds.max(round + 1);
                // A round that has come late is not followed by the next one at once.
                waits.urgent / 2
            }
            Err(FailureKind::Passing(Some(asked))) => retry.backoff.fail(Some(asked)),
            Err(FailureKind::Passing(None)) => {
                retry.at = after(now, retry.backoff.fail(None));
                return None;
            }
            Err(FailureKind::Gone | FailureKind::Unauthorized | FailureKind::Rejected) => {
                retry.at = after(now, waits.urgent);
                return None;
            }
        };
        progress.by_all.not_before = progress.by_all.not_before.max(after(now, pause));
        Some(progress.by_all)
    }

    fn entry(&mut self, id: &MessageId, now: Ts) -> &mut Paged {
        let new = || Paged {
            known_since: now,
            ..Paged::default()
        };
        self.messages.entry(id.clone()).or_insert_with(new)
    }
}

impl Paged {
    /// Ends the pauses if the clock was set back, which would otherwise lengthen them by the size of the step.
    fn follow_clock(&mut self, now: Ts) {
        if std::mem::replace(&mut self.looked_at, now).0 - now.0 > AGREEMENT_US {
            for progress in self.targets.values_mut() {
                (progress.by_all.not_before, progress.retry) = (Ts(0), None);
            }
        }
    }
}

/// Returns the round of a message that has become urgent at `since`; `None` after the last one.
pub(crate) fn round_at(since: Ts, waits: Waits, now: Ts) -> Option<u32> {
    let round = (now.0 - since.0).max(0) / (waits.urgent.as_micros() as i64).max(1);
    u32::try_from(round)
        .ok()
        .filter(|round| *round < URGENT_ROUNDS)
}

pub(crate) fn end_of_rounds(since: Ts, waits: Waits) -> Ts {
    after(since, waits.urgent * URGENT_ROUNDS)
}
