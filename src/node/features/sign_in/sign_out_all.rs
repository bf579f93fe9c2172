//! `chat team sign-out-all`: the end of everybody's access after an operator has left.

use std::time::Duration;

use chat_common::outbound::Destination;
use chat_protocol::control::EndedAccess;
use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::{Refusal, Ts, Uid};

use crate::accounts::admin::since_secret_changed;
use crate::accounts::facts::{Accounts, Occasion};
use crate::handler::{forbidden, wait_for_confirmations};
use crate::shared::{Shared, health_reports};

/// Maximum members in one fact, which has to fit into a frame between nodes.
const PER_FACT_MAX: usize = 500;

/// The command follows a change of the secret within this time.
const AFTER_CHANGE: Duration = Duration::from_secs(7 * 24 * 3600);

/// Ends all that somebody with the former secret can have made or copied.
///
/// # Errors
/// `forbidden`, while the former secret still counts; `unavailable`.
pub(crate) async fn sign_out_everybody(
    shared: &Shared,
    is_dry_run: bool,
) -> Result<EndedAccess, Refusal> {
    if !is_dry_run {
        check_secret_has_ended(shared).await?;
    }
    let now = shared.now();
    let (mut ended, groups) = shared
        .accounts
        .read(|accounts| (summary(accounts), everybodys_endings(accounts, now)));
    if !is_dry_run {
        for changes in groups.chunks(PER_FACT_MAX).map(<[_]>::concat) {
            shared
                .decide(Author::Machine, "a new secret", changes)
                .await?;
        }
        let nodes = wait_for_confirmations(shared).await.into_iter();
        ended.nodes = nodes.map(|node| node.name).collect();
    }
    Ok(ended)
}

async fn check_secret_has_ended(shared: &Shared) -> Result<(), Refusal> {
    if since_secret_changed(&shared.config.data).is_none_or(|ago| ago > AFTER_CHANGE) {
        let message = "this node has seen no rotation of the secret in the last 7 days: rotate it first, with this version, \
                       because whoever knows it can sign in as anybody";
        return Err(forbidden(message.to_owned()));
    }
    let reports = health_reports::fresh_reports(shared).await.into_iter();
    let mut reports = reports.chain([health_reports::own_report(shared)]);
    match reports.find(|report| report.has_former_secret) {
        Some(report) => Err(forbidden(format!(
            "the node {} still accepts the old secret: restart all nodes without --former-secret-file first",
            report.node.name
        ))),
        None => Ok(()),
    }
}

fn members(accounts: &Accounts) -> impl Iterator<Item = &Uid> {
    let members = accounts
        .users()
        .filter(|(_, account)| account.password.is_some());
    members
        .map(|(uid, _)| uid)
        .filter(|uid| !accounts.erased.contains(uid))
}

/// Returns the changes in groups, each of which belongs in one fact.
fn everybodys_endings(accounts: &Accounts, now: Ts) -> Vec<Vec<Change>> {
    let mut groups = vec![vec![Change::SecretsRetired {}]];
    groups
        .extend(members(accounts).map(|uid| accounts.endings(Occasion::NewSecret, uid, None, now)));
    // An outgoing webhook needs no secret to pass a room on.
    let forwards = accounts.forwards.iter().map(|(name, _)| name.clone());
    groups.extend(forwards.map(|name| vec![Change::Forward { name, to: None }]));
    groups
}

fn summary(accounts: &Accounts) -> EndedAccess {
    let name = |uid: &Uid| accounts.get(uid)?.name.clone();
    let leaders = members(accounts)
        .filter(|uid| accounts.rank(uid) >= Rank::Administrator && !accounts.is_removed(uid));
    let forwards = accounts.forwards.iter().map(|(name, webhook)| {
        let to =
            Destination::parse(&webhook.url, &[]).map(|destination| destination.host().to_owned());
        format!("{name}: {} to {}", webhook.room, to.unwrap_or_default())
    });
    EndedAccess {
        members: members(accounts)
            .filter(|uid| !accounts.is_banned(uid))
            .count(),
        second_factors: members(accounts)
            .filter(|uid| accounts.second_factor(uid).is_some())
            .count(),
        sign_on_links: accounts
            .all_sign_on_links()
            .filter(|(_, link)| link.by_password)
            .count(),
        apps: accounts.apps().filter_map(|(uid, _)| name(uid)).collect(),
        outgoing_webhooks: forwards.collect(),
        administrators: leaders.filter_map(name).collect(),
        nodes: Vec::new(),
    }
}
