//! A bridge's question `ssh_key`: ties an SSH key to a member's device, and gives tokens of that device for the key. The
//! bridge vouches that the visitor has signed with the key.

use chat_protocol::bridge::asks::{SshKey, SshKeyAnswer};
use chat_protocol::bridge::ssh_session::KeyFingerprint;
use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::presence::UserRecord;
use chat_protocol::soft::DeviceRecord;
use chat_protocol::{Refusal, Uid};

use super::second_factor::tokens::{check_token, issue_token};
use crate::handler::forbidden;
use crate::shared::Shared;

/// # Errors
/// `unavailable`; for a tie also `bad_token`, `forbidden` and `rate_limited`.
pub(crate) async fn ssh_key(shared: &Shared, request: &SshKey) -> Result<SshKeyAnswer, Refusal> {
    shared.wait_until_current().await?;
    let token = match &request.token {
        Some(token) => tie(shared, &request.key, token).await.map(|()| None)?,
        None => token_of(shared, &request.key),
    };
    Ok(SshKeyAnswer { token })
}

fn token_of(shared: &Shared, key: &KeyFingerprint) -> Option<String> {
    let (uid, name, sign_in) = shared.accounts.read(|accounts| {
        let tie = accounts.ssh_key_tie(key)?;
        Some((
            tie.uid.clone(),
            accounts.get(&tie.uid)?.name.clone()?,
            tie.sign_in,
        ))
    })?;
    let known = shared.lock_people().names.record(&uid).cloned();
    let now = shared.now();
    let record = known.unwrap_or(UserRecord {
        uid,
        name,
        claimed_at: now,
        last_seen: now,
    });
    Some(issue_token(shared, &shared.tokens, &record, sign_in))
}

async fn tie(shared: &Shared, key: &KeyFingerprint, token: &str) -> Result<(), Refusal> {
    let last_seen = |uid: &Uid| shared.lock_people().names.last_seen(uid);
    let user = check_token(shared, &shared.tokens, token, last_seen)?;
    let uid = user.uid;
    let sign_in = user.sign_in;
    let (rank, is_tied, sign_outs) = shared.accounts.read(|accounts| {
        let current = accounts.ssh_key_tie(key);
        let is_tied = current
            .is_some_and(|tie| tie.uid == uid && tie.sign_in == sign_in && tie.made.names_secret());
        let replaced = accounts.replaceable_ties(key).into_iter();
        let others = replaced.filter(|tie| tie.uid != uid || tie.sign_in.at != sign_in.at);
        let sign_outs = others.flat_map(|tie| {
            if tie.uid == uid {
                return accounts.sign_out_keeping_targets(&uid, tie.sign_in.at);
            }
            vec![Change::DeviceSignedOut {
                uid: tie.uid.clone(),
                signed_in_at: tie.sign_in.at,
            }]
        });
        (accounts.rank(&uid), is_tied, sign_outs.collect::<Vec<_>>())
    });
    if rank == Rank::Guest {
        // Facts are kept for good, and keys cost nothing.
        return Err(forbidden(
            "only a member's key works on every server: choose a password first".to_owned(),
        ));
    }
    if is_tied {
        return Ok(());
    }
    let tie = Change::SshKey {
        key: Some(key.clone()),
        uid: uid.clone(),
        device: sign_in.at,
        password_at: sign_in.password_at,
    };
    let by = Author::Self_ { uid };
    shared.decide(by.clone(), "", vec![tie]).await?;
    // Bridges still have tokens of the key's former device, and use them when no node can tell. This is a second fact,
    // because the daily limit does not count a fact with a sign-out.
    if !sign_outs.is_empty() {
        shared.decide(by, "", sign_outs).await?;
    }
    Ok(())
}

/// Names the user's devices that have an SSH key after it. Adds those whose record has expired, because a key does not.
pub(super) fn list_keys(shared: &Shared, uid: &Uid, devices: &mut Vec<DeviceRecord>) {
    let keys: Vec<_> = shared.accounts.read(|accounts| {
        let ties = accounts.ssh_keys_of(uid);
        ties.map(|tie| (tie.sign_in.at, format!("SSH {}", tie.key)))
            .collect()
    });
    for (signed_in_at, name) in keys {
        match devices
            .iter_mut()
            .find(|device| device.signed_in_at == signed_in_at)
        {
            Some(device) => device.name = name,
            None => devices.push(DeviceRecord {
                uid: uid.clone(),
                signed_in_at,
                last_seen: signed_in_at,
                address: String::new(),
                name,
                exposed: false,
            }),
        }
    }
}
