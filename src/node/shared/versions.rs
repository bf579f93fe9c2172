//! Stores the version that the chat requires. From then on, the [gate](crate::support::version_gate) of every node
//! keeps older nodes and bridges out.

use chat_common::lock::lock;
use chat_protocol::fact::{Author, Change};
use chat_protocol::health::{Member, Role};
use chat_protocol::version::{FLOOR, Requirement, Version};
use chat_protocol::{ErrorCode, Refusal};

use super::{Shared, health_reports};

impl Shared {
    /// Keeps older programs out for good. Call it just before a feature that they would get wrong stores anything.
    ///
    /// # Errors
    /// `unavailable`, with the names of the known nodes and bridges that are too old, whether they are up or not.
    pub(crate) async fn require_versions(
        &self,
        needs: Requirement,
        feature: &str,
    ) -> Result<(), Refusal> {
        let gate = &self.accounts.gate;
        if gate.required() < needs.version {
            check_versions(self, needs.version, feature).await?;
        }
        if !gate.is_stored(needs.version) {
            let change = Change::VersionRequired(needs);
            self.decide(Author::Machine, feature, vec![change]).await?;
        }
        Ok(())
    }

    /// For a feature that older nodes would disturb, but whose data they can keep. Nothing is stored, so the operator
    /// can still go back.
    pub(crate) async fn check_upgraded(
        &self,
        needed: Version,
        feature: &str,
    ) -> Result<(), Refusal> {
        // Fresh reports may take seconds if a machine is down.
        if older_members(self, needed).is_empty() {
            return Ok(());
        }
        check_versions(self, needed, feature).await
    }
}

/// Makes nodes of version 0.7.0 enforce the floor too. A chat without facts does without that, because its first
/// fact changes how its nodes start.
pub(crate) async fn record_floor(shared: &Shared) {
    if !shared.accounts.held().is_empty()
        && let Err(error) = shared.require_versions(FLOOR, "").await
    {
        tracing::warn!(%error, "cannot record the oldest supported version yet");
    }
}

async fn check_versions(shared: &Shared, needed: Version, feature: &str) -> Result<(), Refusal> {
    health_reports::fresh_health(shared).await;
    let old = older_members(shared, needed);
    if old.is_empty() {
        return Ok(());
    }
    let message = format!(
        "{feature} is possible once all nodes and bridges have {needed}; still to be upgraded: {}",
        old.join(", ")
    );
    Err(Refusal::new(ErrorCode::Unavailable, message))
}

fn older_members(shared: &Shared, needed: Version) -> Vec<String> {
    let members = lock(&shared.health.record).roster.members(shared.now());
    let members = members.into_iter().map(|(member, _)| member);
    let old = members.filter(|member| Version::of_server(&member.server) < needed);
    old.map(describe).collect()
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
