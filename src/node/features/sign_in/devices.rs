//! `devices`, `list_devices` and `sign_out`: the devices on which a member is signed in.

use std::time::Duration;

use chat_protocol::accounts::DeviceInfo;
use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::limits::{ABANDONED_DEVICE_SIGN_INS, DEVICE_IN_USE, DEVICES_MAX};
use chat_protocol::requests::devices_answer;
use chat_protocol::soft::DeviceRecord;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid, answer, request};

use super::credentials::tell_of_team_link;
use super::open_devices::is_device_online;
use super::password::undo_until;
use super::ssh_keys;
use crate::accounts::facts::{Accounts, Occasion};
use crate::features::people::end_access;
use crate::handler::pagination::{self, Page};
use crate::handler::{Reply, RequestContext, RequestError, forbidden};
use crate::session::Effect;
use crate::shared::Shared;

/// Pause before a user signs out all other devices again, if the last time was as recent as this. No limit refuses that
/// request, and every node keeps its fact forever.
const SIGN_OUT_PAUSE: Duration = Duration::from_secs(1);

/// Checks that the user may sign in on one more device. Returns the changes that sign out abandoned devices, which the
/// caller must store.
///
/// # Errors
/// `forbidden`, if the user has too many devices.
pub(super) async fn make_room_for_device(
    shared: &Shared,
    uid: &Uid,
) -> Result<Vec<Change>, Refusal> {
    let asked = uid.clone();
    let mut devices = shared
        .store
        .read(move |reader| reader.devices(&asked))
        .await?;
    devices.sort_by_key(|device| std::cmp::Reverse(device.signed_in_at));
    let mut staying = 0;
    let mut sign_outs = Vec::new();
    for (later_sign_ins, device) in (1..).zip(devices) {
        let uid = uid.clone();
        let signed_in_at = device.signed_in_at;
        if !is_signed_in(shared, &device) {
            continue;
        }
        if later_sign_ins >= ABANDONED_DEVICE_SIGN_INS
            && device.last_seen.since(signed_in_at) < DEVICE_IN_USE
            && !is_device_online(shared, &uid, signed_in_at)
        {
            let sign_out =
                |accounts: &Accounts| accounts.sign_out_keeping_targets(&uid, signed_in_at);
            sign_outs.extend(shared.accounts.read(sign_out));
        } else {
            staying += 1;
        }
    }
    if staying >= DEVICES_MAX {
        return Err(forbidden(format!(
            "you are signed in on {DEVICES_MAX} devices, which is the limit: sign out some of them, or ask an \
             administrator for a password reset link"
        )));
    }
    Ok(sign_outs)
}

pub(crate) fn is_signed_in(shared: &Shared, device: &DeviceRecord) -> bool {
    shared.accounts.read(|accounts| {
        let sign_in = accounts.probable_sign_in(&device.uid, device.signed_in_at);
        accounts.check_device(&device.uid, sign_in).is_ok()
    })
}

/// Answers `devices`.
pub(super) async fn list(
    context: &RequestContext,
    _: request::Devices,
) -> Result<answer::Devices, Refusal> {
    let devices = listed(context).await?;
    let undo_until = undo_until(&context.shared, &context.user);
    Ok(devices_answer(devices, undo_until))
}

/// Answers `list_devices`.
pub(super) async fn page(
    context: &RequestContext,
    request::ListDevices { after }: request::ListDevices,
) -> Result<answer::DevicesPage, Refusal> {
    let all = listed(context).await?;
    let Page { items, next } = pagination::page(all, after, |device| device.device.as_str());
    Ok(answer::DevicesPage {
        devices: items,
        undo_until: undo_until(&context.shared, &context.user),
        next,
    })
}

async fn listed(context: &RequestContext) -> Result<Vec<DeviceInfo>, Refusal> {
    let this = context.user.sign_in().at;
    let accounts = &context.shared.accounts;
    let targets = accounts.read(|accounts| accounts.targets(&context.user.uid));
    let added_on = |device: Ts| {
        let added = targets
            .iter()
            .filter(|(_, target)| target.signed_in_at == device);
        added.map(|(_, target)| target.address.title()).collect()
    };
    let info = |device: DeviceRecord| DeviceInfo {
        device: device.signed_in_at.0.to_string(),
        name: device.name,
        address: device.address,
        seen: device.last_seen,
        since: device.signed_in_at,
        this: device.signed_in_at == this,
        targets: added_on(device.signed_in_at),
    };
    Ok(signed_in(context).await?.into_iter().map(info).collect())
}

async fn signed_in(context: &RequestContext) -> Result<Vec<DeviceRecord>, Refusal> {
    let shared = &context.shared;
    require_password(context)?;
    let uid = context.user.uid.clone();
    let asked = uid.clone();
    let stored = shared.store.read(move |reader| reader.devices(&asked));
    let mut devices = stored.await.map_err(Refusal::from)?;
    let this = context.user.device(shared.now());
    devices.retain(|device| device.signed_in_at != this.signed_in_at);
    devices.push(this);
    ssh_keys::list_keys(shared, &uid, &mut devices);
    let now = shared.now();
    for device in &mut devices {
        if is_device_online(shared, &uid, device.signed_in_at) {
            device.last_seen = now;
        }
    }
    devices.retain(|device| is_signed_in(shared, device));
    Ok(devices)
}

/// Signs out one device of the user, or all devices except the one that sent the request. The tokens of the signed-out
/// devices become invalid.
pub(super) async fn sign_out(
    context: &RequestContext,
    request::SignOut { device, others }: request::SignOut,
) -> Result<Reply<answer::Ok>, RequestError> {
    require_password(context)?;
    let shared = &context.shared;
    let user = &context.user;
    let uid = user.uid.clone();
    let this = user.sign_in().at;
    let by = Author::Self_ { uid: uid.clone() };
    let unknown = || {
        Refusal::new(
            ErrorCode::BadFrame,
            "you have no such device; it may be signed out already",
        )
    };
    let signed_in_at = match device {
        Some(device) => Ts(device.parse().map_err(|_| unknown())?),
        None => this,
    };
    let done = context.reply(answer::Ok::default());
    if others {
        let last = shared
            .accounts
            .read(|accounts| accounts.last_sign_out(&uid));
        if shared.now().abs_diff(last) < SIGN_OUT_PAUSE {
            tokio::time::sleep(SIGN_OUT_PAUSE).await;
        }
        let changes = sign_out_changes(shared, &uid, Some(this)).await?;
        end_access(shared, by, changes.clone()).await?;
        tell_of_team_link(shared, &uid, &changes).await;
        return Ok(done);
    }
    let known = signed_in(context).await?;
    if !known.iter().any(|known| known.signed_in_at == signed_in_at) {
        return Err(unknown().into());
    }
    if signed_in_at != this {
        // The device may be lost or stolen, so all that was added there ends with it.
        let change = Change::DeviceSignedOut { uid, signed_in_at };
        end_access(shared, by, vec![change]).await?;
        return Ok(done);
    }
    let changes = shared
        .accounts
        .read(|accounts| accounts.sign_out_keeping_targets(&uid, this));
    user.set_signing_out(true);
    let decided = end_access(shared, by, changes).await;
    decided.inspect_err(|_| user.set_signing_out(false))?;
    Ok(done.and(Effect::Close))
}

/// Returns the changes that sign out all devices of the user but `kept`.
pub(crate) async fn sign_out_changes(
    shared: &Shared,
    uid: &Uid,
    kept: Option<Ts>,
) -> Result<Vec<Change>, Refusal> {
    let asked = uid.clone();
    let mut devices = shared
        .store
        .read(move |reader| reader.devices(&asked))
        .await?;
    ssh_keys::list_keys(shared, uid, &mut devices);
    let now = shared.now();
    let mut changes = shared
        .accounts
        .read(|accounts| accounts.endings(Occasion::SignOut, uid, kept, now));
    // The sign-out covers only earlier devices, and a clock that was ahead may have dated some in the future.
    devices.retain(|device| {
        device.signed_in_at > now
            && Some(device.signed_in_at) != kept
            && is_signed_in(shared, device)
    });
    changes.extend(devices.iter().map(|device| Change::DeviceSignedOut {
        uid: uid.clone(),
        signed_in_at: device.signed_in_at,
    }));
    Ok(changes)
}

fn require_password(context: &RequestContext) -> Result<(), Refusal> {
    let uid = &context.user.uid;
    match context.shared.accounts.read(|accounts| accounts.rank(uid)) {
        Rank::Guest => Err(forbidden(
            "a guest has no list of devices: choose a password first".to_owned(),
        )),
        Rank::Member | Rank::Administrator | Rank::Owner => Ok(()),
    }
}
