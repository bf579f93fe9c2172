//! `devices` and `sign_out`: the devices on which a member is signed in.

use super::password::undo_until;
use super::{AccountOutcome, forbidden};
use crate::node::dispatch::{RequestContext, RequestError};
use crate::node::session::{Answer, Effect};
use crate::protocol::accounts::{AccountAnswer, DeviceInfo};
use crate::protocol::fact::{Author, Change, Rank};
use crate::protocol::soft::DeviceRecord;
use crate::protocol::{Refusal, Ts};

/// Lists the devices on which the user is signed in. The device that sent the request comes first. The others follow,
/// the most recently used one first.
pub(super) async fn list(context: &RequestContext) -> Result<AccountOutcome, Refusal> {
    let mut devices = signed_in(context).await?;
    let this = context.user.sign_in().at;
    devices.sort_by_key(|device| device.signed_in_at != this);
    let info = |device: DeviceRecord| DeviceInfo {
        device: device.signed_in_at.0.to_string(),
        name: device.name,
        address: device.address,
        seen: device.last_seen,
        since: device.signed_in_at,
        this: device.signed_in_at == this,
    };
    Ok(AccountOutcome::Answer(AccountAnswer::Devices {
        re: None,
        devices: devices.into_iter().map(info).collect(),
        undo_until: undo_until(&context.shared, &context.user),
    }))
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
    let now = shared.now();
    for device in &mut devices {
        if shared.is_device_online(&uid, device.signed_in_at) {
            device.last_seen = now;
        }
    }
    shared.accounts.look(|accounts| {
        devices.retain(|device| {
            let sign_in = accounts.probable_sign_in(&uid, device.signed_in_at);
            accounts.check_device(&uid, sign_in).is_ok()
        });
    });
    devices.sort_by_key(|device| std::cmp::Reverse(device.last_seen));
    Ok(devices)
}

/// Signs out one device of the user, or all devices except the one that sent the request. The tokens of the signed-out
/// devices become invalid.
pub(super) async fn sign_out(
    context: RequestContext,
    device: Option<String>,
    others: bool,
) -> Result<Answer, RequestError> {
    require_password(&context)?;
    let (shared, user) = (&context.shared, &context.user);
    let (uid, this) = (user.uid.clone(), user.sign_in().at);
    let by = Author::Self_ { uid: uid.clone() };
    let unknown = || Refusal::field("device", "is none of your devices");
    let signed_in_at = match device {
        Some(device) => Ts(device.parse().map_err(|_| unknown())?),
        None => this,
    };
    let done = Answer::frame(context.ok_frame());
    if others {
        let change = Change::OtherDevicesSignedOut { uid, kept: this };
        shared.decide(by, "", vec![change]).await?;
        return Ok(done);
    }
    let known = signed_in(&context).await?;
    if !known.iter().any(|known| known.signed_in_at == signed_in_at) {
        return Err(unknown().into());
    }
    let change = Change::DeviceSignedOut { uid, signed_in_at };
    if signed_in_at != this {
        shared.decide(by, "", vec![change]).await?;
        return Ok(done);
    }
    user.set_signing_out(true);
    let decided = shared.decide(by, "", vec![change]).await;
    decided.inspect_err(|_| user.set_signing_out(false))?;
    Ok(done.and(Effect::Close))
}

fn require_password(context: &RequestContext) -> Result<(), Refusal> {
    let uid = &context.user.uid;
    match context.shared.accounts.look(|accounts| accounts.rank(uid)) {
        Rank::Guest => Err(forbidden(
            "a guest has no list of devices: choose a password first".to_owned(),
        )),
        Rank::Member | Rank::Administrator | Rank::Owner => Ok(()),
    }
}
