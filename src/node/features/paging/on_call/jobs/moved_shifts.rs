//! Tells each person whose shifts have changed, whatever the cause: a new list, a cover, a ban, an expired sign-on, or a
//! change in a group that stands in.
//!
//! It compares the rosters just before and after each change, in the time that the change affects. The result follows from
//! the facts alone, and gives the message its id. So all nodes send the same message, also after a restart.

use std::collections::{BTreeMap, HashSet};
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use chat_common::ticks;
use chat_protocol::time::days;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};

use crate::features::paging::on_call::comparison::{MovedShifts, moved_shifts};
use crate::features::paging::on_call::{Excerpt, Roster, format_time};
use crate::shared::Shared;
use crate::shared::catching_up::Need;

/// A starting node looks at the changes of this last time, in case it has stopped before it told of one.
const RECHECKED: Duration = days(1);

/// A change from the other side of a partition is told of if it is not older than this.
const FOLLOWED: Duration = days(60);

/// A message lists so many gained times of a group, and as many lost ones.
const LISTED_MAX: usize = 6;

/// A message lists the times of so many groups, so that it fits.
const GROUPS_MAX: usize = 4;

/// A moment at which rosters have changed.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Change {
    at: Ts,
    groups: Vec<ChangedGroup>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct ChangedGroup {
    name: String,
    /// The number of its roster's earlier changes. If one of those arrives late, the result may differ.
    earlier: usize,
    affected: Range<Ts>,
}

/// One group's part in a message.
struct Section {
    /// It has only the covers of the affected time.
    roster: Arc<Roster>,
    moved: MovedShifts,
}

/// Never returns.
pub(crate) async fn run(shared: Arc<Shared>) {
    let mut told = HashSet::<Change>::new();
    let mut old_at_start = None;
    loop {
        shared.up_to_date(Need::CaughtUp).await;
        let revision = shared.accounts.revision();
        let now = shared.now();
        let mut changes = recent_changes(&shared);
        let old = old_at_start.get_or_insert_with(|| {
            let times = changes.iter().map(|change| change.at);
            HashSet::<Ts>::from_iter(times.filter(|at| *at < now - RECHECKED))
        });
        changes.retain(|change| !old.contains(&change.at));
        told.retain(|change| change.at > now - FOLLOWED);
        for change in changes.iter().filter(|change| change.at <= now) {
            if told.contains(change) {
                continue;
            }
            match tell(&shared, change).await {
                Err(error) if error.code.is_passing() && !shared.store.is_damage(&error) => {
                    tracing::debug!(%error, "cannot tell people of their changed shifts yet");
                    break;
                }
                Err(error) => tracing::warn!(%error, "cannot tell people of their changed shifts"),
                Ok(()) => {}
            }
            told.insert(change.clone());
        }
        if changes.iter().all(|change| told.contains(change)) {
            shared.accounts.changed_since(revision).await;
        }
        ticks::pause(shared.health.tick()).await;
    }
}

/// Returns them the oldest first.
fn recent_changes(shared: &Shared) -> Vec<Change> {
    let earliest = shared.now() - FOLLOWED;
    let scheduled = shared.accounts.read(|accounts| {
        let mut groups = accounts.groups.for_paging();
        groups.retain(|group| !accounts.groups.schedule(group).is_empty());
        groups
    });
    let mut by_time = BTreeMap::<Ts, Vec<ChangedGroup>>::new();
    for roster in scheduled.iter().map(|group| shared.paging().roster(group)) {
        let changes = roster.changes().into_iter().enumerate();
        for (earlier, (at, affected)) in changes.filter(|(_, (at, _))| *at > earliest) {
            by_time.entry(at).or_default().push(ChangedGroup {
                name: roster.group().to_owned(),
                earlier,
                affected,
            });
        }
    }
    let changes = by_time
        .into_iter()
        .map(|(at, groups)| Change { at, groups });
    changes.collect()
}

async fn tell(shared: &Shared, change: &Change) -> Result<(), Refusal> {
    let at = change.at;
    let now = shared.now();
    let mut messages = BTreeMap::<Uid, Vec<Section>>::new();
    for group in &change.groups {
        let affected = group.affected.clone();
        let excerpts = [at.just_before(), at].map(|as_of| Excerpt {
            as_of,
            during: affected.clone(),
        });
        let [before, after] = shared.accounts.read(|accounts| {
            excerpts.map(|excerpt| Arc::new(Roster::excerpt(accounts, &group.name, now, &excerpt)))
        });
        let roster = Arc::clone(&after);
        // A year of working hours has many boundaries.
        let comparing =
            tokio::task::spawn_blocking(move || moved_shifts(&before, &after, &affected));
        let failed = |_| Refusal::new(ErrorCode::Internal, "the comparison has failed");
        for (uid, moved) in comparing.await.map_err(failed)? {
            let is_over = (moved.gained.iter().chain(&moved.lost)).all(|time| time.end <= now);
            if !(is_over || roster.is_banned(&uid, at) || is_told_by_handover(&roster, &moved, at))
            {
                let roster = Arc::clone(&roster);
                messages
                    .entry(uid)
                    .or_default()
                    .push(Section { roster, moved });
            }
        }
    }
    for (uid, sections) in messages {
        if !shared.accounts.read(|accounts| accounts.is_removed(&uid)) {
            let text = text(shared, &uid, &sections, at);
            shared
                .paging()
                .tell_of_shifts(&uid, &topic(&sections, at), &text)
                .await?;
        }
    }
    Ok(())
}

/// Returns whether the person has only taken over the present shift.
fn is_told_by_handover(roster: &Roster, moved: &MovedShifts, at: Ts) -> bool {
    let duty = roster.on_call(at);
    let present = duty.from..duty.until;
    roster.is_own_shift(&duty) && moved.lost.is_empty() && moved.gained == [present]
}

fn topic(sections: &[Section], at: Ts) -> String {
    let mut topic = format!("moved shifts {}", at.0);
    for Section { roster, moved } in sections {
        for (sign, times) in [('+', &moved.gained), ('-', &moved.lost)] {
            for time in times {
                topic += &format!(" {} {sign} {} {}", roster.group(), time.start.0, time.end.0);
            }
        }
    }
    topic
}

fn text(shared: &Shared, uid: &Uid, sections: &[Section], at: Ts) -> String {
    let scheduler = shared.accounts.read(|accounts| {
        let mut groups = sections
            .iter()
            .flat_map(|section| section.roster.groups_since(at));
        groups.find_map(|group| accounts.groups.scheduler(group, at).cloned())
    });
    let mut paragraphs = vec![
        match scheduler.filter(|other| shared.access().may_know(uid, other)) {
            Some(other) if other == *uid => "You have changed your shifts.".to_owned(),
            Some(other) => format!(
                "`{}` has changed your shifts.",
                shared.named_user(&other).name
            ),
            None => "Your shifts have changed.".to_owned(),
        },
    ];
    for Section { roster, moved } in sections.iter().take(GROUPS_MAX) {
        let group = shared.paging().group_spelling(roster.group());
        if roster.schedule().rotation().is_none() && !moved.gained.is_empty() {
            paragraphs.push(format!(
                "The rotation of `@{group}` has ended. As a member, you get all its pages from now on."
            ));
            continue;
        }
        let zone = shared.paging().zone_for(uid, roster);
        let line = |time: &Range<Ts>| {
            let [from, until] = [time.start, time.end].map(|end| format_time(end, &zone));
            format!("\n- {from} until {until}")
        };
        for (words, times) in [
            ("You will be", &moved.gained),
            ("You are no longer", &moved.lost),
        ] {
            if times.is_empty() {
                continue;
            }
            let mut paragraph = format!("{words} on call for `@{group}`:");
            paragraph.extend(times.iter().take(LISTED_MAX).map(line));
            if times.len() > LISTED_MAX {
                paragraph += &format!("\n- and {} more within a year", times.len() - LISTED_MAX);
            }
            paragraphs.push(paragraph);
        }
    }
    paragraphs.push(match sections.len().saturating_sub(GROUPS_MAX) {
        0 => "`/oncall` shows the schedule.".to_owned(),
        more => {
            format!("`/oncall` shows the schedule, also of {more} more groups that have changed.")
        }
    });
    paragraphs.join("\n\n")
}
