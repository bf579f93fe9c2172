//! The first use of a feature that older nodes and bridges would get wrong. From then on, the
//! [gate](crate::support::version_gate) keeps them out.

use chat_common::lock::lock;
use chat_protocol::fact::Author;
use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::health::{Member, Presence, Role};
use chat_protocol::version::{Requirement, Version};
use chat_protocol::{ErrorCode, Refusal};

use super::Shared;

impl Shared {
    /// Returns whether any known node has an older version, whether it is up or not.
    pub(crate) fn knows_node_before(&self, version: Version) -> bool {
        let now = self.now();
        let members = lock(&self.health.record).roster.members(now);
        members.iter().any(|(member, _)| {
            member.role == Role::Node && Version::of_server(&member.server) < version
        })
    }

    /// Returns whether a bridge of an earlier version is running.
    pub(crate) fn has_bridge_before(&self, version: Version) -> bool {
        let now = self.now();
        let members = lock(&self.health.record).roster.members(now);
        members.iter().any(|(member, presence)| {
            member.role == Role::Bridge
                && *presence == Presence::Up
                && Version::of_server(&member.server) < version
        })
    }

    /// Checks that no known node or bridge is too old for `feature`, whether it is up or not.
    ///
    /// # Errors
    /// `unavailable`, with their names.
    pub(crate) async fn check_versions(
        &self,
        needs: Requirement,
        feature: &str,
    ) -> Result<(), Refusal> {
        if self.accounts.gate.required() >= needs.version {
            return Ok(());
        }
        self.check_facts_possible()?;
        let mut reports = self.fresh_reports().await;
        reports.push(self.own_report());
        self.judge_health();
        let members = lock(&self.health.record).roster.members(self.now());
        let members = members.into_iter().map(|(member, _)| member);
        let old = members.filter(|member| Version::of_server(&member.server) < needs.version);
        let unnamed = reports.iter().flat_map(|report| &report.old_bridges);
        let unnamed = unnamed.map(|address| format!("the bridge at {address}"));
        let old = Vec::from_iter(old.map(describe).chain(unnamed));
        if old.is_empty() {
            return Ok(());
        }
        let message = format!(
            "{feature} is possible once all nodes and bridges have {}; still to be upgraded: {}",
            needs.version,
            old.join(", ")
        );
        Err(Refusal::new(ErrorCode::Unavailable, message))
    }

    /// Like [`Shared::check_versions`], and then keeps older programs out for good. Call it just before the feature
    /// stores anything.
    pub(crate) async fn require_versions(
        &self,
        needs: Requirement,
        feature: &str,
    ) -> Result<(), Refusal> {
        self.check_versions(needs, feature).await?;
        if self.accounts.gate.required() < needs.version {
            let change = ExtensionChange::VersionRequired(needs).into_change();
            self.decide(Author::Machine, feature, vec![change]).await?;
        }
        Ok(())
    }
}

fn describe(member: Member) -> String {
    let name = &member.name;
    let version = Version::of_server(&member.server);
    let role = if member.role == Role::Node {
        "node"
    } else {
        "bridge"
    };
    match member.absence {
        None => format!("the {role} {name} ({version})"),
        Some(_) => format!(
            "the {role} {name} (down, last seen with {version}; if it is gone: chat machine forget {name})"
        ),
    }
}
