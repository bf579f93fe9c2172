//! Keeps the list of a member's devices current while they have sessions, and tells the member of a new one.

use std::sync::Arc;

use chat_common::lock::lock;
use chat_protocol::fact::Rank;
use chat_protocol::soft::DeviceRecord;
use chat_protocol::{ServerFrame, Ts, Uid};

use crate::online::presence::SessionId;
use crate::shared::Shared;
use crate::store::SoftRow;

/// Records that a session on this device has opened. The node keeps a list of devices only for members.
pub fn device_opened(shared: &Arc<Shared>, session: SessionId, device: DeviceRecord) {
    let rank = shared.accounts.read(|accounts| accounts.rank(&device.uid));
    if rank > Rank::Guest {
        lock(&shared.sign_in().open_devices).insert(session, device.clone());
        shared.save_soon(vec![SoftRow::Device(device)]);
    }
}

/// Records that a session has ended. `device` is `None` if the user's device was signed out, and so is no longer in
/// the list of devices.
pub fn device_closed(shared: &Arc<Shared>, session: SessionId, device: Option<DeviceRecord>) {
    let was_listed = lock(&shared.sign_in().open_devices)
        .remove(&session)
        .is_some();
    let device = device.filter(|_| was_listed);
    shared.save_soon(device.into_iter().map(SoftRow::Device).collect());
}

/// Returns whether a device has a session on this node. `signed_in_at` identifies the device.
pub fn is_device_online(shared: &Shared, uid: &Uid, signed_in_at: Ts) -> bool {
    let open = lock(&shared.sign_in().open_devices);
    open.values()
        .any(|device| device.uid == *uid && device.signed_in_at == signed_in_at)
}

/// Updates the last-seen time of the devices that have open sessions.
pub fn update_devices_seen(shared: &Arc<Shared>) {
    let last_seen = shared.now();
    let devices: Vec<DeviceRecord> = lock(&shared.sign_in().open_devices)
        .values()
        .cloned()
        .collect();
    let seen = |device| {
        SoftRow::Device(DeviceRecord {
            last_seen,
            ..device
        })
    };
    shared.save_soon(devices.into_iter().map(seen).collect());
}

/// Tells the user's sessions on this node that another device has signed in.
pub fn announce_device(shared: &Shared, device: &DeviceRecord) {
    let notice = ServerFrame::SignedIn {
        device: device.name.clone(),
        address: device.address.clone(),
    };
    shared.notify_user(&device.uid, notice, None);
}

/// Tells the user's sessions on this node that a lost password was replaced on `device`, so that the user can undo
/// the replacement.
pub fn announce_lost_password(shared: &Shared, uid: &Uid, device: Ts) {
    let now = shared.now();
    let replacement = shared
        .accounts
        .read(|accounts| accounts.replacement(uid, now));
    let Some(replacement) = replacement.filter(|current| current.device == device) else {
        return;
    };
    let is_on_device = |open: &DeviceRecord| open.uid == *uid && open.signed_in_at == device;
    let session = {
        let open = lock(&shared.sign_in().open_devices);
        let mut open = open.iter();
        open.find(|(_, open)| is_on_device(open)).map(|(id, _)| *id)
    };
    let until = replacement.until;
    shared.notify_user(uid, ServerFrame::PasswordReplaced { until }, session);
}
