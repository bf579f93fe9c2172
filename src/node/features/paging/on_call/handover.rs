//! Reads a group's roster from the facts, and hands the group over to the people on call.

use chat_markup::compose::Styled;
use chat_markup::headline;
use chat_protocol::fact::{Author, Change};
use chat_protocol::limits::TEXT_CHARS_MAX;
use chat_protocol::requests::Urgency;
use chat_protocol::time::DAY;
use chat_protocol::zones::find_zone;
use chat_protocol::{Refusal, Uid, counted};
use jiff::tz::TimeZone;

use super::{Basis, Duty, NEVER, Roster, format_time, hours};
use crate::features::paging::pages::UrgentState;
use crate::features::paging::pages::devices::TEST_REQUEST;
use crate::features::paging::pages::statistics::summary;
use crate::features::paging::{DAYS_DEFAULT, Paging};
use crate::shared::own_messages;
use crate::store::{Reader, StoreError};

/// Begins each message about shifts. The app `alarms` sends them, whose name alone suggests an emergency.
const SHIFT_NOTICE_LABEL: &str = "📅 Shift notice:";

/// The list of pages leaves this many characters of a message to the sentences around it.
const SENTENCES_CHARS_MAX: usize = 1_000;

impl Paging<'_> {
    /// Sends the person a direct message about their shifts, unless one with this `topic` was sent before.
    pub(in crate::features::paging) async fn tell_of_shifts(
        &self,
        uid: &Uid,
        topic: &str,
        text: &str,
    ) -> Result<(), Refusal> {
        let text = format!("{SHIFT_NOTICE_LABEL} {text}");
        own_messages::tell_member(self.shared, uid, topic, &text).await
    }

    /// Returns the zone for a message to the person about these shifts: their own, or else the rotation's.
    pub(in crate::features::paging) fn zone_for(&self, uid: &Uid, roster: &Roster) -> TimeZone {
        let own = self
            .shared
            .accounts
            .read(|accounts| accounts.settings(uid).zone);
        own.as_deref()
            .and_then(find_zone)
            .or_else(|| {
                let now = self.shared.now();
                let linked = roster.linked_to(roster.group(), now).into_iter();
                let groups = [roster.group()].into_iter().chain(linked);
                let mut schedules = groups.map(|group| roster.schedule_of(group));
                schedules.find(|list| list.takes_part(uid, now))?.zone()
            })
            .or_else(|| roster.schedule().zone())
            .unwrap_or(TimeZone::UTC)
    }

    /// Returns the members that the group should get, if its roster names others than it has.
    pub(in crate::features::paging) fn due_handover(&self, roster: &Roster) -> Option<Vec<Uid>> {
        let (members, set_at) = self.shared.accounts.read(|accounts| {
            (
                accounts.groups.members_at(roster.group(), NEVER).to_vec(),
                accounts.groups.handed_over_at(roster.group()),
            )
        });
        roster.handover(&members, set_at, self.shared.now())
    }

    /// Does nothing if the group has the right members. Mentions and Slack's API know only those.
    pub(in crate::features::paging) async fn hand_over(&self, group: &str) -> Result<(), Refusal> {
        let roster = self.roster(group);
        let Some(members) = self.due_handover(&roster) else {
            return Ok(());
        };
        // The notices come first, because nothing would repeat them once the group is right.
        let duty = roster.on_call(self.shared.now());
        for person in &members {
            match self.announce_duty(&roster, &duty, person).await {
                Err(error) if !self.shared.store.is_damage(&error) => return Err(error),
                _ => {}
            }
        }
        let change = Change::Group {
            name: group.to_owned(),
            members,
            handover: true,
        };
        self.shared
            .decide(Author::Machine, "", vec![change])
            .await
            .map(drop)
    }

    /// A person hears once of each of their own shifts. Working hours divide a shift into many duties, of which they hear
    /// only if pages are unresolved.
    async fn announce_duty(
        &self,
        roster: &Roster,
        duty: &Duty,
        person: &Uid,
    ) -> Result<(), Refusal> {
        let now = self.shared.now();
        let key = roster.group();
        if duty.basis == Basis::Members && duty.group == key {
            return Ok(());
        }
        let pages = self.unresolved_pages_for(key, person).await?;
        let zone = self.zone_for(person, roster);
        let mut text = format!("You are on call for `@{}`", self.group_spelling(key));
        let from = if !pages.is_empty() {
            text += &format!(" until {}", format_time(duty.until, &zone));
            duty.from
        } else if roster.is_own_shift(duty) {
            let shift = roster.schedule().shift_at(now);
            text += &format!(" until {}", format_time(shift.end, &zone));
            if let Some(rotation) = roster.schedule().rotation_at(now)
                && let Some(working) = &rotation.hours
            {
                let windows = hours::to_text(&working.windows);
                text += &format!(", in the hours {windows} ({})", rotation.zone);
            }
            shift.start
        } else {
            return Ok(());
        };
        let open = pages.iter().filter(|page| page.state.waits()).count();
        text += &format!(". Open pages: {open}.");
        if pages.len() > open {
            text += &format!(" Acknowledged, but not resolved: {}.", pages.len() - open);
        }
        let items = pages.iter().map(|page| self.handover_item(page));
        text += &list_within(items, TEXT_CHARS_MAX - SENTENCES_CHARS_MAX);
        if let Some(figures) = self.figures_of_last_shift(roster, person, &zone).await? {
            text += &format!("\n\n{figures}");
        }
        if self.needs_test(person, from) {
            text += &format!("\n\n{TEST_REQUEST}");
        }
        self.tell_of_shifts(person, &format!("shift {key} {}", from.0), &text)
            .await
    }

    /// Sums up the group's pages that the person may read, for the length of one shift. Returns `None` if there were none.
    async fn figures_of_last_shift(
        &self,
        roster: &Roster,
        person: &Uid,
        zone: &TimeZone,
    ) -> Result<Option<String>, Refusal> {
        let now = self.shared.now();
        let days = roster
            .schedule()
            .rotation_at(now)
            .map_or(DAYS_DEFAULT, |rotation| rotation.days);
        let since = now - days * DAY;
        let node = self.shared.to_arc().ok_or(StoreError::Closed)?;
        let group = roster.group().to_owned();
        let person = person.clone();
        let read = move |reader: &Reader| {
            reader.or_empty(node.paging().timelines_since(reader, since, |page| {
                page.since >= since
                    && page.cause.groups.contains(&group)
                    && node.access().may_see(&page.room, &person)
            }))
        };
        let pages = self.shared.store.read(read).await?;
        let period = if days == 1 {
            "day".to_owned()
        } else {
            counted(days, "day")
        };
        Ok((!pages.is_empty())
            .then(|| format!("In the last {period}: {}.", summary(pages.iter(), zone))))
    }

    fn handover_item(&self, page: &UrgentState) -> String {
        let name = page.taker().map(|uid| self.shared.named_user(uid).name);
        let state = match (name, page.rings_at()) {
            (Some(name), None) => format!("acknowledged by {name}"),
            (Some(name), Some(_)) => format!("snoozed by {name}"),
            (None, Some(_)) => "paused".to_owned(),
            (None, None) => "open".to_owned(),
        };
        let words = Styled::plain(&format!("{state}: {}", headline(&page.text)));
        format!(
            "{} {}",
            words.into_markdown(),
            own_messages::link_to(self.shared, &page.urgent.id)
        )
    }

    /// Returns the group's unresolved pages that the person may read, and those that have come to them from other groups.
    /// Those that wait come first, and each the oldest first.
    async fn unresolved_pages_for(
        &self,
        group: &str,
        person: &Uid,
    ) -> Result<Vec<UrgentState>, Refusal> {
        let mut pages = self.listed_pages();
        pages.retain(|page| {
            !page.is_resolved()
                && !page.cause.groups.is_empty()
                && self.shared.access().may_see(&page.room, person)
        });
        let mut pages = self.urgent_states(pages).await?;
        pages.retain(|page| {
            let is_of_group = page.urgent.cause.groups.iter().any(|name| name == group);
            page.state != Urgency::Resolved && (is_of_group || page.responders.pages(person))
        });
        pages.sort_by_key(|page| !page.state.waits());
        Ok(pages)
    }
}

/// Returns a list of the items that fit, and a last one that counts the others.
fn list_within(items: impl ExactSizeIterator<Item = String>, chars_max: usize) -> String {
    let count = items.len();
    let mut list = String::new();
    for (listed, item) in items.enumerate() {
        if list.chars().count() + item.chars().count() > chars_max {
            let more = count - listed;
            list += &format!(
                "\n- … and {more} more: type `/pages`, or run `chat page list --unresolved`"
            );
            break;
        }
        list += &format!("\n- {item}");
    }
    list
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_that_does_not_fit_says_how_many_pages_it_leaves_out() {
        let items = || {
            ["one", "two", "three", "four"]
                .map(str::to_owned)
                .into_iter()
        };
        assert_eq!(list_within(items(), 100), "\n- one\n- two\n- three\n- four");
        assert!(
            list_within(items(), 12).starts_with("\n- one\n- two\n- … and 2 more: type `/pages`")
        );
    }
}
