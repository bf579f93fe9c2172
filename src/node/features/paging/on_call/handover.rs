//! Reads a group's roster from the facts, and hands the group over to the people on call.

use chat_protocol::fact::{Author, Change};
use chat_protocol::zones::find_zone;
use chat_protocol::{MessageId, Refusal, Uid};
use jiff::tz::TimeZone;

use crate::features::paging::Paging;
use crate::features::paging::on_call::{Basis, Duty, NEVER, Roster, format_time, hours};
use crate::features::paging::pages::devices::TEST_REQUEST;

/// The incoming person gets links to this many open pages, the newest.
const LINKS_MAX: usize = 10;

impl Paging<'_> {
    /// Returns the zone for a message to the person about these shifts: their own, or else the rotation's.
    pub(in crate::features::paging) fn zone_for(&self, uid: &Uid, roster: &Roster) -> TimeZone {
        let own = self
            .shared
            .accounts
            .look(|accounts| accounts.settings(uid).zone);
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
        let (members, set_at) = self.shared.accounts.look(|accounts| {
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
    /// only if pages are open.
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
        let pages = self.open_pages_for(key, person).await?;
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
        text += &format!(". Open pages: {}.", pages.len());
        for id in pages.iter().rev().take(LINKS_MAX) {
            text += &format!("\n- {}", self.shared.link_to(id));
        }
        if self.needs_test(person, from) {
            text += &format!("\n\n{TEST_REQUEST}");
        }
        self.shared
            .tell_member(person, &format!("shift {key} {}", from.0), &text)
            .await
    }

    /// Returns the group's waiting pages that the person may read, and those that have come to them from other groups.
    async fn open_pages_for(&self, group: &str, person: &Uid) -> Result<Vec<MessageId>, Refusal> {
        let mut pages = self.listed_pages();
        pages.retain(|page| {
            !page.is_resolved()
                && !page.cause.groups.is_empty()
                && self.shared.access().may_see(&page.room, person)
        });
        let mut pages = self.urgent_states(pages).await?;
        pages.retain(|page| {
            let is_of_group = page.urgent.cause.groups.iter().any(|name| name == group);
            page.state.waits() && (is_of_group || page.responders.pages(person))
        });
        Ok(pages.into_iter().map(|page| page.urgent.id).collect())
    }
}
