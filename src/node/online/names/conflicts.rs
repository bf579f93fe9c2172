//! Resolves name conflicts. While two nodes cannot reach each other, a user on each of them can take the same name.

use chat_protocol::Ts;
use chat_protocol::presence::UserRecord;

use super::{Names, claim_order};
use crate::online::presence::Presence;

impl Names {
    /// Resolves conflicts between online users with the same name. If the name is reserved for a member, that member
    /// keeps it; otherwise the user who claimed it first does. The other users are renamed. Only one node renames each
    /// user ([`Presence::decides_for`]), so that the user does not get two new names. If somebody takes the new name on
    /// another node at the same moment, the next call resolves that conflict too.
    ///
    /// Returns the changed records. The caller must pass each one to [`Presence::rename`] and to the store. Call this
    /// function about twice a second; it costs nothing while no conflict exists.
    pub fn settle(&mut self, presence: &Presence, now: Ts) -> Vec<UserRecord> {
        let mut renamed = Vec::new();
        let reserved = std::mem::take(&mut self.newly_reserved);
        for key in presence.contested().chain(&reserved) {
            let mut bearers: Vec<_> = presence.bearers(key).collect();
            bearers.sort_by_cached_key(|face| claim_order(face));
            let keeps = match self.reserved.get(key) {
                Some(member) => Some(member.clone()),
                None => bearers.first().map(|face| face.uid.clone()),
            };
            for face in bearers {
                if Some(&face.uid) == keeps.as_ref() {
                    continue;
                }
                if !presence.decides_for(&face.uid) {
                    continue;
                }
                let record = UserRecord {
                    uid: face.uid.clone(),
                    name: self.free_name(&face.name, (&face.uid).into(), presence, now),
                    claimed_at: now.max(face.named_at.just_after()),
                    last_seen: now,
                };
                self.insert(record.clone());
                renamed.push(record);
            }
        }
        renamed
    }
}
