//! Reads a group's schedule from the facts, and hands the group over to the person on call.

use std::sync::Arc;

use chat_markup::fold_name;
use chat_protocol::fact::Author;
use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::{Refusal, Uid};

use super::devices::TEST_REQUEST;
use crate::on_call::{NEVER, Schedule};
use crate::shared::Shared;

/// The incoming person gets links to this many open pages, the newest.
const LINKS_MAX: usize = 10;

impl Shared {
    /// It is empty for a group that has never rotated. Somebody whose sign-on has expired counts as banned.
    pub(crate) fn schedule(&self, group: &str) -> Schedule {
        let now = self.now();
        self.accounts.look(|accounts| {
            Schedule::new(accounts.groups.schedule(group), |uid| {
                let account = accounts.get(uid).filter(|account| account.removed)?;
                Some(
                    account
                        .removed_at
                        .filter(|at| *at <= now)
                        .unwrap_or_default(),
                )
            })
        })
    }

    /// Returns the members that the group should get, if its schedule names others than it has.
    pub(crate) fn due_handover(&self, group: &str, schedule: &Schedule) -> Option<Vec<Uid>> {
        let (members, set_at) = self.accounts.look(|accounts| {
            (
                accounts.groups.members_at(group, NEVER).to_vec(),
                accounts.groups.handed_over_at(group),
            )
        });
        schedule.handover(&members, set_at, self.now())
    }

    /// Does nothing if the group has the right members. Mentions and Slack's API know only those.
    pub(crate) async fn hand_over(self: &Arc<Self>, group: &str) -> Result<(), Refusal> {
        let schedule = self.schedule(group);
        let Some(members) = self.due_handover(group, &schedule) else {
            return Ok(());
        };
        // The notice comes first, because nothing would repeat it once the group is right.
        match self.announce_shift(group, &schedule).await {
            Err(error) if !self.store.is_damage(&error) => return Err(error),
            _ => {}
        }
        let change = ExtensionChange::Group {
            name: group.to_owned(),
            members,
            handover: true,
        };
        self.decide(Author::Machine, "", vec![change.into_change()])
            .await
            .map(drop)
    }

    async fn announce_shift(
        self: &Arc<Self>,
        group: &str,
        schedule: &Schedule,
    ) -> Result<(), Refusal> {
        let shift = schedule.on_call(self.now());
        let key = fold_name(group);
        let Some(person) = &shift.person else {
            return Ok(());
        };
        let mut pages = self.recent_urgent();
        pages.retain(|page| {
            !page.is_resolved()
                && page.cause.groups.contains(&key)
                && self.access().may_see(&page.room, person)
        });
        let mut pages = Arc::clone(self).urgent_states(pages).await?;
        pages.retain(|page| page.state.waits());
        let until = schedule.format_time(shift.until);
        let mut text = format!(
            "You are on call for `@{group}` until {until}. Open pages: {}.",
            pages.len()
        );
        for page in pages.iter().rev().take(LINKS_MAX) {
            text += &format!("\n- {}", self.link_to(&page.urgent.id));
        }
        if self.needs_test(person, shift.from) {
            text += &format!("\n\n{TEST_REQUEST}");
        }
        self.tell_member(person, &format!("shift {key} {}", shift.from.0), &text)
            .await
    }
}
