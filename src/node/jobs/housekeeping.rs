//! Periodic work: sends presence updates to clients, renames users who have lost a name conflict, updates last-seen
//! times and statistics, removes unused channels, and adjusts the node's clock to the clocks of other nodes.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::host::clock_id;
use chat_common::spawn::SpawnBoxed;
use chat_common::ticks;
use chat_protocol::RoomName;
use chat_protocol::requests::on_demand::CROWDED_ABOVE;

use crate::features::{people, sign_in};
use crate::hub::ChannelKey;
use crate::online::presence::Notice;
use crate::shared::{Shared, timekeeping};

/// The interval of the periodic work. Large rooms get a presence update at every second tick.
const TICK: Duration = Duration::from_millis(500);

/// Ticks between two updates of the message rates (1 second).
const TICKS_RATES: u64 = 2;

/// Ticks between two sweeps that drop channels that have no readers (10 seconds).
const TICKS_SWEEP: u64 = 20;

/// Ticks between two updates of the users' last-seen times (5 seconds).
const TICKS_LAST_SEEN: u64 = 10;

/// Ticks between two updates of the devices' last-seen times (2 minutes). Every node stores each update, so the
/// interval is multiplied by the thousands of users online.
const TICKS_DEVICES: u64 = 240;

/// Ticks between two sweeps that drop long-absent users and resolved urgent messages from memory (1 hour).
const TICKS_FORGET: u64 = 7_200;

/// Ticks between two searches for members to remind of their sign-on (1 hour).
const TICKS_SIGN_ON: u64 = 7_200;

/// Does the periodic work until the node stops.
pub async fn run(shared: Arc<Shared>) {
    let own_clock = clock_id();
    let mut crowds = HashMap::new();
    let mut devices_due = TICKS_DEVICES;
    for tick in 1u64.. {
        // With nobody online, two ticks run at once.
        let is_idle = shared.lock_people().presence.rooms().next().is_none();
        if !is_idle || tick % 2 == 0 {
            let pause = ticks::pause(if is_idle { 2 * TICK } else { TICK });
            if shared.stop.run_until_cancelled(pause).await.is_none() {
                return;
            }
        }
        // Adjusts the node's clock to the clocks of this machine and of the other nodes. The mesh makes the same call,
        // but a standalone node has no mesh.
        keep_time(&shared, &own_clock);
        update_people(&shared, tick % TICKS_LAST_SEEN == 0);
        if tick % TICKS_RATES == 0 {
            shared.metrics.tick(Instant::now());
        }
        if tick % TICKS_SWEEP == 0 {
            shared.hub.sweep();
            shared.sweep_watchers();
            tell_sizes_of_crowds(&shared, &mut crowds);
        }

        if tick == devices_due {
            devices_due += TICKS_DEVICES * shared.lock_people().presence.thousands_online();
            sign_in::update_devices_seen(&shared);
        }
        if tick % TICKS_SIGN_ON == 0 {
            sign_in::remind_of_sign_on_limits(&shared);
        }
        if tick % TICKS_FORGET == 0 {
            forget_old(&shared);
        }
    }
}

fn forget_old(shared: &Arc<Shared>) {
    let now = shared.now();
    let node = Arc::clone(shared);
    shared
        .tasks
        .spawn_boxed(async move { node.accounts.unload_resolved(now).await });
    let expiry_time = shared.expiry_time();
    let people = &mut *shared.lock_people();
    if let Some(now) = expiry_time {
        // Frees the former names of members once their 90-day reservation has expired.
        shared
            .accounts
            .read(|accounts| people.names.reserve(accounts, now));
    }
    people
        .names
        .forget(&people.presence, expiry_time.unwrap_or_default());
}

/// Clients that watch people get no other notice of a crowded room's presence. `told` has the last numbers.
fn tell_sizes_of_crowds(shared: &Shared, told: &mut HashMap<RoomName, u32>) {
    shared.change_people(|people| {
        let mut notices = Vec::new();
        told.retain(|room, _| people.presence.total(room) as usize > CROWDED_ABOVE);
        for (room, total) in people
            .presence
            .rooms()
            .filter(|(_, total)| *total as usize > CROWDED_ABOVE)
        {
            // A change of less than one percent is not worth a frame to everybody.
            if told
                .get(room)
                .is_none_or(|last| last.abs_diff(total) >= total / 100)
            {
                told.insert(room.clone(), total);
                notices.push(Notice::Batch {
                    room: room.clone(),
                    total,
                    joined: Vec::new(),
                    left: Vec::new(),
                });
            }
        }
        ((), notices)
    });
}

fn keep_time(shared: &Shared, own_clock: &str) {
    for (node, clock) in shared
        .health
        .peers
        .pick(|report| (report.node.name.clone(), report.clock_id.clone()))
    {
        if let Some(clock) = clock.filter(|clock| clock != own_clock) {
            shared.clock.record_machine(&node, &clock);
        }
    }
    timekeeping::keep_time(shared);
}

/// Sends presence updates to clients, and renames users who have lost a name conflict. If `seen` is true, also updates
/// the last-seen time of online users.
fn update_people(shared: &Arc<Shared>, seen: bool) {
    let now = shared.now();
    let steady = shared.steady();
    let channels = if seen { shared.hub.keys() } else { Vec::new() };

    let records = shared.change_people(|people| {
        let mut notices: Vec<Notice> = people.presence.tick(steady);
        let mut records = people.names.settle(&people.presence, now);
        for record in &records {
            let to = record.name.clone();
            let claimed_at = record.claimed_at;
            notices.extend(people.presence.rename(&record.uid, to, claimed_at));
        }
        if seen {
            records.extend(people.names.seen(&people.presence, now));
        }
        // Every session reads its user's channel, also one that is not among the online users.
        for channel in &channels {
            if let ChannelKey::Personal(uid) = channel {
                records.extend(people.names.renew_brief(uid, now));
            }
        }
        (records, notices)
    });
    shared.remember(records);
    people::send_directory_entries(shared, &shared.watchers.take_changed());
}
